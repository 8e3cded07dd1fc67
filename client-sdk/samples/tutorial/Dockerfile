# Build target/shop.jar first.
FROM eclipse-temurin:25-jre
COPY target/shop.jar /shop.jar
USER 10001
# In this form Java gets SIGTERM itself, so the instance can hand over its data.
ENTRYPOINT ["java", "-XX:+ExitOnOutOfMemoryError", "-XX:MaxRAMPercentage=50", "-jar", "/shop.jar"]
