# Three instances and their database: docker compose up --build
# "docker compose ps" shows the port of each instance.
services:
  shop:
    build: .
    deploy:
      replicas: 3
    ports: ["127.0.0.1::8080"]
    stop_grace_period: 45s
    depends_on:
      database:
        condition: service_healthy
    environment:
      SPRING_DATASOURCE_URL: jdbc:postgresql://database/postgres
      SPRING_DATASOURCE_USERNAME: postgres
      SPRING_DATASOURCE_PASSWORD: example
  database:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: example
    healthcheck:
      test: pg_isready --host 127.0.0.1 --username postgres
      interval: 2s
      retries: 30
