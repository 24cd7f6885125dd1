package milena.kafka.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ClosedHandshakeTest extends JUnitSuite {
  @Test
  public void aHandshakeThatFailsAfterTheClientHasLeftIsNoUnhandledError() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(false);
    EmbeddedChannel channel = new EmbeddedChannel();
    ListenerTls.on(channel.pipeline(), engine, Runnable::run);
    ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
    tls.close();
    channel.runPendingTasks();
    channel.releaseOutbound();

    ((SslHandler) tls.handler()).exceptionCaught(tls, new SSLHandshakeException("no certificate"));
    channel.checkException();
  }
}
