package milena.log;

import java.util.List;
import java.util.Optional;
import milena.common.OffsetRange;
import milena.log.disk.IncompleteMark;

/**
 * Holds the result of {@link FoundLog#judge}.
 *
 * @param logEnd above the last batch if records are known to be missing, so that their offsets are
 *     not reused
 * @param isStartRefuted whether a saved log start offset was ignored as that of another log
 * @param startsRemotely whether the offsets before the first segment are in remote storage
 * @param missing ascending: the offsets between the local start and the log end that are missing or
 *     damaged
 * @param incomplete present if the replica has lost records, so that it must not lead without a
 *     comparison
 * @param mayEndBeforeRemote whether the replica must list remote storage before it leads
 */
public record LogVerdict(
    long logStart,
    long logEnd,
    boolean isStartRefuted,
    boolean startsRemotely,
    List<OffsetRange> missing,
    Optional<IncompleteMark> incomplete,
    boolean mayEndBeforeRemote) {}
