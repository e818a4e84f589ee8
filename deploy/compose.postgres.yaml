# Runs two hubs that share a PostgreSQL database, on localhost ports 9901 and 9902. The password goes into a URL, so use
# only letters and digits (openssl rand -hex 24). Save it, because you need the same password on every start:
#   POSTGRES_PASSWORD=… docker compose --file deploy/compose.postgres.yaml up --detach
services:
  database:
    image: postgres:17-alpine
    restart: unless-stopped
    environment:
      POSTGRES_USER: ctx
      POSTGRES_DB: ctx
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set an alphanumeric password}
    volumes:
      - database:/var/lib/postgresql/data

  hub-1: &hub
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    restart: unless-stopped
    # A node's ID depends on its hostname. With another ID, a new container would have to wait to run its own mirrors.
    hostname: hub-1
    depends_on:
      - database
    environment: &environment
      CTX_HUB_ADVERTISE: 127.0.0.1:9901
      CTX_HUB_ENGINE: postgres
      CTX_HUB_ENGINE_URL: postgres://ctx:${POSTGRES_PASSWORD}@database/ctx?sslmode=disable # private network, so no TLS
      CTX_HUB_SECRETS: /secrets
    ports:
      - 127.0.0.1:9901:9900
    volumes:
      - hub-1:/data
      - secrets:/secrets
      - backups:/backups

  hub-2:
    <<: *hub
    hostname: hub-2
    environment:
      <<: *environment
      CTX_HUB_ADVERTISE: 127.0.0.1:9902
    ports:
      - 127.0.0.1:9902:9900
    volumes:
      - hub-2:/data
      - secrets:/secrets
      - backups:/backups

volumes:
  database:
  hub-1:
  hub-2:
  secrets:
  backups:
