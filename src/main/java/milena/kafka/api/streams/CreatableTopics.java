package milena.kafka.api.streams;

import java.util.Collection;
import java.util.Set;
import milena.kafka.api.RequestContext;

/** Finds out which topics a client may create. */
@FunctionalInterface
interface CreatableTopics {
  /** On a node without access rules. */
  CreatableTopics ALL = (context, names) -> Set.copyOf(names);

  /** Returns those of the topics that the request's sender may create. */
  Set<String> among(RequestContext context, Collection<String> names);
}
