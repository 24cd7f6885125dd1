package milena.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.node.FreePorts;

/**
 * Stands on loopback before an {@link S3Server}, and spoils the requests that a test chooses. Each
 * connection carries one request.
 */
public final class FaultProxy implements AutoCloseable {
  public enum Fault {
    /** Nothing is read or answered. When the rule ends, the request goes on to the server. */
    SILENT,
    /** The whole request is taken, and reaches the server when the rule ends. */
    LATE,
    /** The connection is reset in the middle of a PUT's body, or else of the answer's. */
    RESET,
    /** The server does its work, and the connection is reset instead of the answer. */
    ANSWER_LOST,
    /** 503 SlowDown. */
    UNAVAILABLE,
    /** 403 AccessDenied. */
    DENIED,
    /** 403 InvalidObjectState. */
    ARCHIVED,
    /** 404 NoSuchKey. */
    MISSING,
    /** 507, as a server says whose disk is full. */
    FULL,
    /** A well-formed answer with the first half of the bytes. */
    HALF,
    /** The answer comes with 10 KB a second, until the rule ends. */
    SLOW,
    EMPTY_LIST,
    /** A list lacks its last segment. */
    WITHOUT_NEWEST
  }

  /**
   * @param target path and query, decoded
   * @param range the header's value, or empty
   */
  public record Request(String method, String target, String range) {
    public boolean isList() {
      return target.contains("list-type=");
    }

    public boolean isRead() {
      return method.equals("GET") && !isList();
    }

    public boolean isPut() {
      return method.equals("PUT");
    }

    public boolean isOf(String topic) {
      return target.contains("/" + topic + ".");
    }

    /** Whether it names a segment's object. */
    public boolean isOfSegment() {
      return target.matches(".*/\\d{20}-.*");
    }
  }

  /** A fault that is in force until it is closed. */
  public final class Rule implements AutoCloseable {
    private final Fault fault;
    private final Predicate<Request> which;
    private final AtomicInteger hits = new AtomicInteger();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private Rule(Fault fault, Predicate<Request> which) {
      this.fault = fault;
      this.which = which;
    }

    /** How many requests it has met. */
    public int hits() {
      return hits.get();
    }

    @Override
    public void close() {
      rules.remove(this);
      ended.complete(null);
    }
  }

  private static final String CONTENTS = "<Contents>((?!</Contents>).)*+</Contents>";

  private final URI server;
  private final List<Rule> rules = new CopyOnWriteArrayList<>();
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final int port = FreePorts.some(1).get(0);
  private ServerSocket listener;
  private Thread acceptor;

  public FaultProxy(URI server) throws IOException {
    this.server = server;
    listen();
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + port);
  }

  /** The oldest rule that a request meets counts. */
  public Rule spoil(Fault fault, Predicate<Request> which) {
    Rule rule = new Rule(fault, which);
    rules.add(rule);
    return rule;
  }

  /** Closes the port. It accepts connections until the thread that waits for one has woken. */
  public void reject() throws IOException {
    listener.close();
    try {
      acceptor.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /** Ends all rules, and opens the port again. */
  public void heal() throws IOException {
    rules.forEach(Rule::close);
    if (listener.isClosed()) {
      listen();
    }
  }

  /** All that have come, spoiled or not. */
  public List<Request> requests() {
    return List.copyOf(requests);
  }

  private void listen() throws IOException {
    ServerSocket opened = new ServerSocket();
    opened.setReuseAddress(true);
    opened.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 200);
    listener = opened;
    acceptor =
        inBackground(
            () -> {
              while (true) {
                Socket client = opened.accept();
                inBackground(() -> serve(client));
              }
            });
  }

  private void serve(Socket client) throws IOException {
    try (client) {
      client.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(client.getInputStream());
      String head = readHead(in);
      String[] first = head.split(" ", 3);
      Request request =
          new Request(first[0], URLDecoder.decode(first[1], UTF_8), header(head, "Range"));
      requests.add(request);
      Rule rule = rules.stream().filter(each -> each.which.test(request)).findFirst().orElse(null);
      Fault fault = rule == null ? null : rule.fault;
      if (!header(head, "Expect").isEmpty()) {
        client.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
      }
      if (rule != null) {
        rule.hits.incrementAndGet();
      }
      if (fault == Fault.SILENT) {
        rule.ended.join();
      }
      int length = Integer.parseInt("0" + header(head, "Content-Length"));
      boolean isCut = fault == Fault.RESET && request.isPut();
      byte[] body = in.readNBytes(isCut ? length / 2 : length);
      if (fault == Fault.LATE) {
        rule.ended.join();
      }
      Response rejection = fault == null ? null : rejection(fault);
      Response response = rejection == null ? ask(head, body, body.length == length) : rejection;
      if (isCut || fault == Fault.ANSWER_LOST) {
        client.setSoLinger(true, 0);
      } else {
        send(fault == null ? response : spoiled(response, fault), rule, client);
      }
    }
  }

  private record Response(String head, byte[] body) {}

  private static Response rejection(Fault fault) {
    return switch (fault) {
      case UNAVAILABLE -> error(503, "SlowDown");
      case DENIED -> error(403, "AccessDenied");
      case ARCHIVED -> error(403, "InvalidObjectState");
      case MISSING -> error(404, "NoSuchKey");
      case FULL -> error(507, "XMinioStorageFull");
      default -> null;
    };
  }

  private static Response error(int status, String code) {
    return new Response(
        "HTTP/1.1 " + status + " No\r\nContent-Type: application/xml\r\n",
        ("<Error><Code>" + code + "</Code><Message>A fault.</Message></Error>").getBytes(UTF_8));
  }

  /** HTTP/1.0 makes the server send the body plainly, and close. */
  private Response ask(String head, byte[] body, boolean isWhole) throws IOException {
    try (Socket socket = new Socket(server.getHost(), server.getPort())) {
      socket.setTcpNoDelay(true);
      String plain = without(head, "Expect|Connection").replaceFirst("HTTP/1.1", "HTTP/1.0");
      socket.getOutputStream().write((plain + "\r\n").getBytes(ISO_8859_1));
      socket.getOutputStream().write(body);
      if (!isWhole) {
        return error(400, "IncompleteBody");
      }
      InputStream in = new BufferedInputStream(socket.getInputStream());
      return new Response(readHead(in), in.readAllBytes());
    }
  }

  private static Response spoiled(Response response, Fault fault) {
    String text = new String(response.body, ISO_8859_1);
    return new Response(
        response.head,
        switch (fault) {
          case HALF -> Arrays.copyOf(response.body, response.body.length / 2);
          case EMPTY_LIST ->
              text.replaceAll(CONTENTS + "|<CommonPrefixes>.*?</CommonPrefixes>", "")
                  .getBytes(ISO_8859_1);
          case WITHOUT_NEWEST ->
              Pattern.compile(CONTENTS)
                  .matcher(text)
                  .results()
                  .filter(entry -> entry.group().matches(".*/\\d{20}-.*"))
                  .reduce((older, newer) -> newer)
                  .map(newest -> text.replace(newest.group(), ""))
                  .orElse(text)
                  .getBytes(ISO_8859_1);
          default -> response.body;
        });
  }

  private static void send(Response response, Rule rule, Socket client) throws IOException {
    OutputStream out = client.getOutputStream();
    byte[] body = response.body;
    out.write(
        "%sContent-Length: %d\r\nConnection: close\r\n\r\n"
            .formatted(without(response.head, "Content-Length|Connection"), body.length)
            .getBytes(ISO_8859_1));
    if (rule != null && rule.fault == Fault.RESET) {
      out.write(body, 0, body.length / 2);
      client.setSoLinger(true, 0);
      return;
    }
    int sent = 0;
    while (rule != null && rule.fault == Fault.SLOW && body.length - sent > 1000) {
      rule.ended.copy().completeOnTimeout(null, 100, TimeUnit.MILLISECONDS).join();
      out.write(body, sent, 1000);
      sent += 1000;
    }
    out.write(body, sent, body.length - sent);
  }

  /** The first line and the headers, without the empty line. */
  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.substring(0, head.length() - 2);
  }

  private static String header(String head, String name) {
    Matcher line = Pattern.compile("(?im)^" + name + ": *(.*)").matcher(head);
    return line.find() ? line.group(1) : "";
  }

  private static String without(String head, String names) {
    return head.replaceAll("(?im)^(" + names + "):.*\r\n", "");
  }

  private interface Talk {
    void run() throws IOException;
  }

  private static Thread inBackground(Talk talk) {
    Thread thread =
        new Thread(
            () -> {
              try {
                talk.run();
              } catch (IOException e) {
                // One side has closed its socket.
              }
            },
            "fault-proxy");
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    rules.forEach(Rule::close);
  }
}
