package milena.tier;

import java.util.List;

/**
 * What a store holds of one partition.
 *
 * @param segments in any order; those of different leaders may overlap or contradict each other
 * @param logStart the highest log start that was noted there; -1 for none
 */
public record Listing(List<StoredSegment> segments, long logStart) {
  public Listing {
    segments = List.copyOf(segments);
  }
}
