package shop;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;

/** This entity counts the orders of one product. */
public final class Stock {
  public static final EntityTypeKey<Order> TYPE = EntityTypeKey.create(Order.class, "stock");

  public interface Message {}

  public record Order(String product, ActorRef<Sold> replyTo) implements Message {}

  public record Sold(String product, int count) implements Message {}

  private Stock() {}

  public static Behavior<Order> create(int sold) {
    return Behaviors.receiveMessage(
        order -> {
          order.replyTo().tell(new Sold(order.product(), sold + 1));
          return create(sold + 1);
        });
  }
}
