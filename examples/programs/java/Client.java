import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * A faultline client. Replace the requests with those of your system, or with calls of your driver.
 *
 * <p>Each public method is an export, such as {@code setup()} or {@code cas(key, from, to)}. Keys
 * are strings and values are integers. Do not catch exceptions: faultline needs to see them.
 */
public final class Client implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final String url;

  /** Serves this class to faultline. */
  public static void main(String[] args) throws IOException {
    new Faultline(Client.class)
        // .set("nodes", List.of("db")) // the services for clients, if faultline guesses wrong
        // .set("promise", "monotonic-reads") // if reads may lag behind
        .serve();
  }

  /** Opens one client's connection. {@code node.env()} has the passwords of the node's service. */
  public Client(Faultline.Node node) {
    url = "http://" + node.host() + ":" + node.port() + "/kv/";
  }

  /** Returns the stored value, or null if there is none. */
  public Integer read(String key) throws IOException, InterruptedException {
    HttpResponse<String> response = send(request(key).GET());
    if (response.statusCode() == 404) {
      return null;
    }
    check(response);
    return Integer.valueOf(response.body().strip());
  }

  /** Returns once the system has acknowledged the write. */
  public void write(String key, int value) throws IOException, InterruptedException {
    check(send(request(key).PUT(HttpRequest.BodyPublishers.ofString(String.valueOf(value)))));
  }

  /**
   * Returns up to {@code limit} keys and their values, from {@code from} to before {@code to}. If
   * {@code backward}, the last is first. Remove this method if the keys have no order.
   */
  public List<List<Object>> scan(String from, String to, int limit, boolean backward)
      throws IOException, InterruptedException {
    String query = "?from=" + from + "&to=" + to + "&limit=" + limit + "&backward=" + backward;
    HttpResponse<String> response = send(request(query).GET());
    check(response);
    List<List<Object>> pairs = new ArrayList<>();
    for (String line : response.body().lines().toList()) {
      String[] fields = line.split(" ");
      pairs.add(List.of(fields[0], Integer.valueOf(fields[1])));
    }
    return pairs;
  }

  /**
   * Applies all steps or none. Each is {@code ["write", key, value]}, unless the client also has
   * {@code deleteKey}. Remove this method if there are no atomic batches.
   */
  public void batch(List<List<String>> steps) throws IOException, InterruptedException {
    StringBuilder lines = new StringBuilder();
    for (List<String> step : steps) {
      lines.append(step.get(1)).append(' ').append(step.get(2)).append('\n');
    }
    check(send(request("").POST(HttpRequest.BodyPublishers.ofString(lines.toString()))));
  }

  /** Close your driver here. */
  @Override
  public void close() {}

  private HttpRequest.Builder request(String key) {
    return HttpRequest.newBuilder(URI.create(url + key));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static void check(HttpResponse<String> response) throws IOException {
    if (response.statusCode() >= 300) {
      throw new IOException("the server answered with status " + response.statusCode());
    }
  }
}
