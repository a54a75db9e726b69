<included>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <!-- Messages quote names from outside. An escape sequence in such a name must not reach a terminal. -->
      <pattern>%date{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %-8thread %logger{0}: %replace(%message){'[\p{Cc}&amp;&amp;[^\n\t]]', '?'}%n</pattern>
    </encoder>
  </appender>
</included>
