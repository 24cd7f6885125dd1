package milena.metrics;

import java.util.List;
import java.util.Locale;
import milena.common.Problem;
import milena.common.Problems;

/** Counts a node's own problems by kind, so that every finding of a health check can alert. */
public final class ProblemGauges implements Metrics.Source {
  private static final Family PROBLEMS =
      Family.own(
          Family.Kind.GAUGE,
          "milena_problems",
          "Problems that this node reports to 'milena cluster health'.",
          "kind");

  private final Problems problems;

  public ProblemGauges(Problems problems) {
    this.problems = problems;
  }

  @Override
  public void read(Samples samples) {
    List<Problem> own = problems.own();
    for (Problem.Kind kind : Problem.Kind.values()) {
      long count = own.stream().filter(each -> each.kind() == kind).count();
      samples.add(PROBLEMS, count, kind.name().toLowerCase(Locale.ROOT));
    }
  }
}
