# Builds an image that takes the place of apache/kafka, from a source checkout or an unpacked release
# archive: docker build -t milena . (see docs/containers.md)

# Any image with a JDK 17 or later, and bash. It builds Milena and its Java runtime.
ARG BASE=docker.io/library/eclipse-temurin:17-jdk-noble
# The base of the final image, with the same C library.
ARG RUNTIME_BASE=docker.io/library/debian:12-slim

FROM $BASE AS build
# mvnw downloads Maven.
RUN command -v wget || command -v curl || \
    { apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates wget; }
# Besides Java SE: what Akka, Netty and Kafka's libraries need, and the tools for diagnosis.
RUN jlink --strip-java-debug-attributes --no-man-pages --no-header-files --output /java \
      --add-modules java.se,jdk.unsupported,jdk.charsets,jdk.localedata,jdk.net,jdk.httpserver,jdk.zipfs \
      --add-modules jdk.crypto.cryptoki,jdk.crypto.ec,jdk.naming.dns,jdk.naming.rmi,jdk.security.auth,jdk.security.jgss \
      --add-modules jdk.jcmd,jdk.jfr,jdk.management,jdk.management.agent,jdk.management.jfr
COPY . /source
RUN --mount=type=cache,target=/root/.m2 cd /source && \
    if [ -f pom.xml ]; then \
      ./mvnw -B -q -Dmaven.test.skip package && \
      mkdir /milena && tar -xzf target/milena-*.tar.gz --strip-components=1 -C /milena; \
    else \
      cp -R /source /milena; \
    fi && \
    chmod -R g=u /milena

FROM $RUNTIME_BASE
# The health checks and the Helm chart's guard use wget, and kafka-server-stop.sh uses ps.
# Health checks that were written for apache/kafka often use nc.
RUN command -v wget && command -v ps && command -v nc || \
    { apt-get update -q && apt-get install -qy --no-install-recommends netcat-openbsd procps wget && rm -r /var/lib/apt/lists/*; }
COPY --from=build /java /opt/java/openjdk
COPY --from=build --chown=1000:0 /milena /opt/milena
ENV JAVA_HOME=/opt/java/openjdk HOME=/home/appuser PATH=/opt/java/openjdk/bin:$PATH:/opt/milena/bin LANG=C.UTF-8
# Kafka's tools start faster with the JDK's own class-data archive.
RUN java -Xshare:dump >/dev/null && \
    echo appuser:x:1000:0::/home/appuser:/bin/bash >>/etc/passwd && \
    ln -s milena /opt/kafka && \
    install -d -o 1000 -g 0 -m 775 /home/appuser /var/lib/kafka/data /etc/kafka/secrets /mnt/shared/config && \
    cp -R /opt/milena/deploy/image /etc/kafka/docker
USER 1000:0
# The class-data archive halves the time to start.
RUN milena class-archive
EXPOSE 9092
VOLUME /var/lib/kafka/data /etc/kafka/secrets /mnt/shared/config /var/tmp
# The base image's entry point may need root.
ENTRYPOINT []
CMD ["/etc/kafka/docker/run"]
