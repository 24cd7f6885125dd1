# Builds an image that takes the place of apache/kafka, from a source checkout or an unpacked release
# archive: docker build -t milena . (see docs/containers.md)

# Any image with a JDK 17 or later, bash and wget.
ARG BASE=docker.io/library/eclipse-temurin:17-jdk

FROM $BASE AS build
COPY . /source
RUN cd /source && \
    if [ -f pom.xml ]; then \
      ./mvnw -B -q -Dmaven.test.skip -DskipTests package && \
      mkdir /milena && tar -xzf target/milena-*.tar.gz --strip-components=1 -C /milena; \
    else \
      cp -R /source /milena; \
    fi && \
    chmod -R g=u /milena

FROM $BASE
COPY --from=build --chown=1000:0 /milena /opt/milena
RUN ln -s milena /opt/kafka && \
    install -d -o 1000 -g 0 -m 775 /home/appuser /var/lib/kafka/data /etc/kafka/secrets /mnt/shared/config && \
    cp -R /opt/milena/deploy/image /etc/kafka/docker
USER 1000:0
ENV HOME=/home/appuser PATH=$PATH:/opt/milena/bin LANG=C.UTF-8
# The class-data archive halves the time to start.
RUN milena class-archive
EXPOSE 9092
VOLUME /var/lib/kafka/data
# The base image's entry point may need root.
ENTRYPOINT []
CMD ["/etc/kafka/docker/run"]
