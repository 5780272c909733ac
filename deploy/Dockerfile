# After 'mvn -DskipTests -pl deploy -am package':
#   docker build -f deploy/Dockerfile -t mandate cli/target

# Any image with a shell and Java 25 or newer. Name it by its digest to get the same one each time.
ARG BASE=docker.io/library/eclipse-temurin:25-jre

FROM ${BASE} AS unpacked
ADD mandate-*.tar.gz /unpacked/
RUN mv /unpacked/mandate-* /unpacked/mandate

FROM ${BASE}
LABEL org.opencontainers.image.title="Mandate" \
      org.opencontainers.image.description="Leader election, and a replicated store with the etcd v3 API" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=unpacked /unpacked/mandate /opt/mandate
RUN ln -s /opt/mandate/mandate /usr/local/bin/mandate \
    && echo 'mandate:x:10001:' >>/etc/group \
    && echo 'mandate:x:10001:10001::/var/lib/mandate:/usr/sbin/nologin' >>/etc/passwd \
    && install -d -o 10001 -g 10001 -m 700 /var/lib/mandate \
    && mandate prepare

# A number, by which Kubernetes can tell that it is not root.
USER 10001:10001
WORKDIR /var/lib/mandate
VOLUME /var/lib/mandate
# Defaults rank below all settings of the user.
ENV MANDATE_DEFAULT_DATA_DIR=/var/lib/mandate/data
EXPOSE 2379 2380
ENTRYPOINT ["mandate"]
CMD ["server"]
