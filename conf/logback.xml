<?xml version="1.0" encoding="UTF-8"?>
<!--
  For logs in JSON, one object per line, start the node with WHATNOT_LOG_CONFIG=/opt/whatnot/conf/logback.xml. The node then ignores
  log.properties. This is a configuration file of Logback: https://logback.qos.ch/manual/configuration.html
-->
<configuration>
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMDC>false</withMDC>
    </encoder>
  </appender>

  <!-- To write ten files of up to 100 MB: enable this appender, choose the folder, and replace "json" by "file" in <root> below.
  <appender name="file" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>/var/log/whatnot/node.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>/var/log/whatnot/node.%i.log.gz</fileNamePattern>
      <minIndex>1</minIndex>
      <maxIndex>10</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>100MB</maxFileSize>
    </triggeringPolicy>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder"/>
  </appender>
  -->

  <root level="info">
    <appender-ref ref="json"/>
  </root>

  <!-- Libraries: log only errors, because the node logs problems itself. -->
  <logger name="com.alipay" level="error"/>
  <logger name="com.alipay.sofa.jraft.core.NodeImpl" level="off"/>
  <logger name="io.netty" level="warn"/>
  <!-- These two warn of some damaged TLS handshakes with a stack trace, so a stranger could fill the log. -->
  <logger name="io.netty.channel.AbstractChannelHandlerContext" level="error"/>
  <logger name="io.netty.channel.DefaultChannelPipeline" level="error"/>
  <logger name="io.scalecube" level="error"/>
</configuration>
