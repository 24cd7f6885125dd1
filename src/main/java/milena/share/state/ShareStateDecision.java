package milena.share.state;

/**
 * Holds the share coordinator's decision on a request.
 *
 * @param event what must be stored before the response leaves; null for nothing
 */
public record ShareStateDecision(ShareStateEvent event, ShareStateResponse response) {}
