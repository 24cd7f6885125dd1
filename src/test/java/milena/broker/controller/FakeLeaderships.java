package milena.broker.controller;

import java.util.List;
import milena.metadata.Leadership;
import milena.metadata.Release;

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
  public void surrenderAll() {
    isExposed = false;
  }

  @Override
  public List<Release> released() {
    return released.stream().map(Release::toAny).toList();
  }
}
