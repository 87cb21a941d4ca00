# Three Lokis that share a ring and a bucket, behind one address.
# Put the five variables below into a file named .env.
x-loki: &loki
  image: grafana/loki:3.7.6
  command: -config.file=/etc/loki/loki.yaml -config.expand-env=true
  restart: unless-stopped
  # Time for the flush on shutdown. The default is 10 seconds.
  stop_grace_period: 5m
  environment:
    S3_ENDPOINT: ${S3_ENDPOINT:?such as https://s3.eu-west-1.amazonaws.com}
    S3_REGION: ${S3_REGION:?such as eu-west-1}
    S3_BUCKET: ${S3_BUCKET:?the name of your bucket}
    AWS_ACCESS_KEY_ID: ${AWS_ACCESS_KEY_ID:?a key that may write to it}
    AWS_SECRET_ACCESS_KEY: ${AWS_SECRET_ACCESS_KEY:?the secret of that key}
  # With this, `docker compose up -d --wait` waits until Loki is Ready.
  healthcheck:
    test: [CMD, /usr/bin/loki, -health]
    interval: 5s
    start_period: 15m

# With a fixed host name, a new container takes over its ring entry.
# To check all three: ringside check localhost:3111 localhost:3112 localhost:3113
services:
  loki-1:
    <<: *loki
    hostname: loki-1
    ports:
      - 127.0.0.1:3111:3100
    volumes:
      - ./loki.yaml:/etc/loki/loki.yaml:ro
      - loki-1:/loki
  loki-2:
    <<: *loki
    hostname: loki-2
    ports:
      - 127.0.0.1:3112:3100
    volumes:
      - ./loki.yaml:/etc/loki/loki.yaml:ro
      - loki-2:/loki
  loki-3:
    <<: *loki
    hostname: loki-3
    ports:
      - 127.0.0.1:3113:3100
    volumes:
      - ./loki.yaml:/etc/loki/loki.yaml:ro
      - loki-3:/loki
  gateway:
    image: caddy:2
    restart: unless-stopped
    ports:
      # Loki has no login, so only this machine may connect.
      - 127.0.0.1:3100:3100
    volumes:
      - ./Caddyfile:/etc/caddy/Caddyfile:ro

volumes:
  loki-1:
  loki-2:
  loki-3:
