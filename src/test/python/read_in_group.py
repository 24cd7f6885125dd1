"""Prints the next records of a group with librdkafka, and commits them: SERVERS GROUP TOPIC COUNT."""
import sys

from confluent_kafka import Consumer, KafkaException

servers, group, topic, count = sys.argv[1:]
consumer = Consumer({
    "bootstrap.servers": servers,
    "group.id": group,
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
})
consumer.subscribe([topic])
for _ in range(int(count)):
    message = consumer.poll(180)
    if message is None:
        sys.exit("A record is missing.")
    if message.error():
        raise KafkaException(message.error())
    print(message.value().decode())
consumer.commit(asynchronous=False)
consumer.close()
