package milena.broker.controller;

import java.util.List;
import milena.metadata.Leadership;

/** Releases every epoch that the controller wants. */
final class FakeLeaderships implements Leaderships {
  volatile boolean isExposed;
  private List<Leadership> released = List.of();

  @Override
  public void release(List<Leadership> wanted) {
    released = wanted;
  }

  @Override
  public boolean releaseAll() {
    return !isExposed;
  }

  @Override
  public List<Leadership> released() {
    return released;
  }
}
