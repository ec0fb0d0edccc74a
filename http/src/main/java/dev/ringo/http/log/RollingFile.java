package dev.ringo.http.log;

import ch.qos.logback.core.Context;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;

/** A log file that is rotated by size. Old files are called FILE.1, FILE.2 and so on. */
public record RollingFile(String name, long maxBytes, int maxRotated) {

  /** Returns an appender, which is not started if the file cannot be written. */
  public <E> RollingFileAppender<E> open(Context context, Encoder<E> encoder) {
    // The nodes of 'ringo start-nodes' share their settings, so that each needs its own file name.
    String tag = System.getProperty("ringo.log.tag", "").strip();
    String file = tag.isEmpty() ? name : name + "-" + tag;
    RollingFileAppender<E> appender = new RollingFileAppender<>();
    SizeBasedTriggeringPolicy<E> size = new SizeBasedTriggeringPolicy<>();
    size.setContext(context);
    size.setMaxFileSize(new FileSize(maxBytes));
    // By default, the size is checked only once a minute.
    size.setCheckIncrement(new Duration(0));
    FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
    window.setContext(context);
    window.setParent(appender);
    window.setFileNamePattern(file + ".%i");
    window.setMaxIndex(maxRotated);
    appender.setContext(context);
    appender.setFile(file);
    appender.setEncoder(encoder);
    appender.setTriggeringPolicy(size);
    appender.setRollingPolicy(window);
    size.start();
    window.start();
    appender.start();
    return appender;
  }
}
