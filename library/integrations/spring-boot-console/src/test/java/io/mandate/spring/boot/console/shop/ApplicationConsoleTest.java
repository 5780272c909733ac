package io.mandate.spring.boot.console.shop;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Jobs;
import io.mandate.election.Schedule;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.LeaderScheduled;
import io.mandate.testkit.SimulatedStore;
import java.io.IOException;
import java.net.CookieManager;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.http.codec.json.Jackson2JsonDecoder;
import org.springframework.http.codec.json.Jackson2JsonEncoder;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.converter.json.MappingJackson2HttpMessageConverter;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.web.reactive.config.WebFluxConfigurer;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** The console over HTTP, behind the default rules of Spring Security, in Spring MVC and WebFlux. */
@Tag("slow")
@Timeout(180)
class ApplicationConsoleTest {
    private static final String EXPOSED = "management.endpoints.web.exposure.include=mandateconsole";
    private static final String JOBS = "?ask=view&section=JOBS";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Shop implements AutoCloseable {
        private final ElectionRuntime otherProcess = ElectionRuntime.create();

        @Override
        public void close() {
            otherProcess.close();
        }

        @Bean
        LeaseStore store() {
            return SimulatedStore.inMemory();
        }

        @Bean
        Election joinedByHand(LeaseStore store) {
            Election joined = Election.on(store).name("by-hand").join();
            joined.schedule(Schedule.fixedDelay(Duration.ofDays(1))).start((term, slot) -> {});
            return joined;
        }

        @Bean
        Election ofAnotherApplication(LeaseStore store) {
            Election other =
                    Election.on(store).runtime(otherProcess).name("other").join();
            other.schedule(Schedule.fixedDelay(Duration.ofDays(1))).name("bill").start((term, slot) -> {});
            return other;
        }

        @LeaderScheduled(name = "bill", cron = "0 0 0 29 2 *")
        void bill() {
            throw new IllegalStateException("no paper");
        }
    }

    /** Puts a JSON converter first that claims every type, and that expects an envelope around each request. */
    static class OwnJson implements WebMvcConfigurer {
        static ObjectMapper mapper() {
            return new ObjectMapper().enable(DeserializationFeature.UNWRAP_ROOT_VALUE);
        }

        @Override
        public void extendMessageConverters(List<HttpMessageConverter<?>> converters) {
            MappingJackson2HttpMessageConverter json = new MappingJackson2HttpMessageConverter(mapper());
            json.setSupportedMediaTypes(List.of(MediaType.APPLICATION_JSON, MediaType.ALL));
            converters.add(0, json);
        }
    }

    /** Leaves WebFlux no codec but that for JSON. */
    static class OwnCodecs implements WebFluxConfigurer {
        @Override
        public void configureHttpMessageCodecs(ServerCodecConfigurer codecs) {
            codecs.registerDefaults(false);
            codecs.customCodecs().register(new Jackson2JsonEncoder(OwnJson.mapper()));
            codecs.customCodecs().register(new Jackson2JsonDecoder(OwnJson.mapper()));
        }
    }

    private final HttpClient client =
            HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private final SpringApplicationBuilder application = new SpringApplicationBuilder(Shop.class);
    private String page = "";

    private ConfigurableApplicationContext start(String stack, String path, String... properties) {
        ConfigurableApplicationContext context = application
                .properties(
                        "spring.main.web-application-type=" + stack,
                        "spring.main.banner-mode=off",
                        "logging.level.root=warn",
                        "spring.application.name=shop",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "spring.security.user.password=pw")
                .properties(properties)
                .run();
        page = context.getEnvironment().resolveRequiredPlaceholders("http://127.0.0.1:${local.management.port}") + path;
        return context;
    }

    /** Returns the status, the headers and the body. */
    private String send(HttpRequest.Builder request, String... headers) throws Exception {
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        HttpResponse<String> answer = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.headers().map() + " "
                + answer.body().replace('"', '\'');
    }

    private HttpRequest.Builder request(String rest) {
        String login = Base64.getEncoder().encodeToString("user:pw".getBytes(StandardCharsets.UTF_8));
        return HttpRequest.newBuilder(URI.create(page + rest)).header("Authorization", "Basic " + login);
    }

    private HttpRequest.Builder pause(String election) throws Exception {
        return post("", "{\"election\":\"" + election + "\",\"name\":\"bill\",\"action\":\"PAUSE\"}");
    }

    private HttpRequest.Builder post(String query, String body) throws Exception {
        String token = send(request("?ask=csrf")).replaceFirst(".*'token':'(.*)'.*", "$1");
        return request(query)
                .header("Content-Type", "application/json")
                .header("X-CSRF-TOKEN", token)
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }

    private String awaitJob() {
        return eventually("the job is shown", () -> send(request(JOBS)), view -> view.contains("'name':'bill'"));
    }

    /** Java's HTTP client lets nobody set the Host header. */
    private String viewAt(String host, String headers) throws IOException {
        URI address = URI.create(page + JOBS);
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            String request =
                    "GET " + address.getPath() + JOBS + " HTTP/1.0\r\nHost: " + host + "\r\n" + headers + "\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void onLoopbackAHostNameNeedsALoginOrHttps(String stack) throws Exception {
        application.sources(stack.equals("servlet") ? OpenServlet.class : OpenReactive.class);
        try (var _ = start(stack, "/actuator/mandateconsole", EXPOSED)) {
            awaitJob();
            assertThat(viewAt("rebound.example", "X-Forwarded-For: 192.0.2.1\r\n"))
                    .contains(" 403", "obeys no host name");
            assertThat(viewAt("localhost:8080", "")).contains("bill");
            assertThat(viewAt("shop.example", "Sec-Fetch-Site: same-origin\r\n"))
                    .contains("bill");
            assertThat(viewAt("shop.example", "Authorization: Basic dXNlcjpwdw==\r\n"))
                    .contains("bill");
        }
    }

    static class OpenServlet {
        @Bean
        SecurityFilterChain open(HttpSecurity http) throws Exception {
            return http.httpBasic(Customizer.withDefaults()).build();
        }
    }

    static class OpenReactive {
        @Bean
        SecurityWebFilterChain open(ServerHttpSecurity http) {
            return http.httpBasic(Customizer.withDefaults()).build();
        }
    }

    private static boolean isPaused(ConfigurableApplicationContext context) {
        return Jobs.of(context.getBean(LeaseStore.class), "shop")
                .status("bill")
                .join()
                .paused();
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void theEndpointBesideTheConsoleRetriesAndDismissesAndSaysWhyItRefuses(String stack) throws Exception {
        try (ConfigurableApplicationContext context = start(
                stack, "/actuator/mandate", EXPOSED + ",mandate", "management.endpoint.mandate.access=unrestricted")) {
            Jobs jobs = Jobs.of(context.getBean(LeaseStore.class), "shop");
            eventually("the job exists", () -> !jobs.list().get().isEmpty());

            assertThat(steer("resume-and-catch-up", "")).startsWith("400").contains("is not paused");
            assertThat(steer("retry", "")).startsWith("400").contains("has no slot that is unfinished");
            assertThat(steer("retry", ",\"slot\":\"today\"")).startsWith("400").contains("'today' is no slot");
            assertThat(steer("run", "")).startsWith("200");
            eventually("it is given up", () -> jobs.unfinished("bill").get().givenUp() == 1);
            assertThat(send(request(""))).contains("'unfinished':[{'attempts':1", "'unfinishedSince'");
            assertThat(steer("retry", "")).startsWith("200");
            eventually("it is given up again", () -> jobs.status("bill").get().failures() == 2);
            assertThat(steer("dismiss", "")).startsWith("200");
            assertThat(send(request(""))).contains("'unfinished':[]");
        }
    }

    private String steer(String action, String moreFields) throws Exception {
        String body = "{\"election\":\"shop\",\"job\":\"bill\"" + moreFields + "}";
        String token = send(request("console?ask=csrf")).replaceFirst(".*'token':'(.*)'.*", "$1");
        return send(
                request("/" + action).POST(HttpRequest.BodyPublishers.ofString(body)),
                "Content-Type",
                "application/json",
                "X-CSRF-TOKEN",
                token);
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void isOffUntilItIsExposed(String stack) throws Exception {
        try (ConfigurableApplicationContext context = start(stack, "/actuator/mandateconsole")) {
            assertThat(send(request(""))).startsWith("404");
            assertThat(context.containsBean("mandateJoinedElections")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void showsOnlyTheApplicationsOwnElectionsToItsUsersAndChangesNothing(String stack) throws Exception {
        // Spring Boot takes "enabled" for unrestricted access.
        try (ConfigurableApplicationContext context =
                start(stack, "/actuator/mandateconsole", EXPOSED, "management.endpoint.mandateconsole.enabled=true")) {
            assertThat(send(HttpRequest.newBuilder(URI.create(page + JOBS)))).startsWith("401");
            assertThat(send(request(""), "Accept", "text/html", "Sec-Fetch-Site", "cross-site"))
                    .contains("text/html", "default-src 'self'", "src='./mandateconsole/main.js'");
            assertThat(send(request("/main.js"))).startsWith("200").contains("text/javascript");
            assertThat(send(request("/" + JOBS))).startsWith("303").contains("[../mandateconsole]");
            assertThat(send(request("/ConsoleFiles.class"))).startsWith("404");
            assertThat(awaitJob()).doesNotContain("may_steer", "'other'");
            eventually(
                    "it is shown",
                    () -> send(request("?ask=view&section=ELECTIONS")).contains("'by-hand'"));
            assertThat(send(request("?ask=view&section=KEYS"))).startsWith("400");
            assertThat(send(pause("shop"))).startsWith("403").contains("access=unrestricted");
            assertThat(isPaused(context)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void steersFromItsOwnPageOnlyWhateverTheCorsRulesAllow(String stack) throws Exception {
        try (ConfigurableApplicationContext context = start(
                stack,
                "/manage/jobs",
                EXPOSED,
                "management.server.port=0",
                "management.server.address=127.0.0.1",
                "management.endpoints.web.base-path=/manage",
                "management.endpoints.web.path-mapping.mandateconsole=jobs",
                "management.endpoints.web.cors.allowed-origins=*",
                "management.endpoints.web.cors.allowed-methods=*",
                "management.endpoint.mandateconsole.names=shpo",
                "management.endpoint.mandateconsole.access=unrestricted")) {
            assertThat(send(request(""))).contains("src='./jobs/main.js'");
            assertThat(awaitJob()).contains("'may_steer':true", "no election or workload 'shpo'");
            for (String header :
                    List.of("Origin http://other.example", "Origin http://127.0.0.1:1", "Sec-Fetch-Site same-site")) {
                for (HttpRequest.Builder request : List.of(pause("shop"), request(JOBS), request("?ask=csrf"))) {
                    assertThat(send(request, header.split(" ", -1)))
                            .startsWith("403")
                            .contains("another origin");
                }
            }
            assertThat(send(pause("other"))).startsWith("403").contains("shows only");
            assertThat(isPaused(context)).isFalse();

            assertThat(send(pause("shop"), "Origin", page.replace("/manage/jobs", "")))
                    .startsWith("200");
            assertThat(isPaused(context)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"servlet", "reactive"})
    void needsNoneOfTheApplicationsConverters(String stack) throws Exception {
        application.sources(OwnJson.class, OwnCodecs.class);
        try (ConfigurableApplicationContext context = start(
                stack, "/actuator/mandateconsole", EXPOSED, "management.endpoint.mandateconsole.access=unrestricted")) {
            assertThat(send(request(""), "Accept", "text/html"))
                    .startsWith("200")
                    .contains("text/html", "<script");
            assertThat(send(request("/main.js"))).startsWith("200").contains("text/javascript", "import ");
            assertThat(awaitJob())
                    .startsWith("200")
                    .contains("application/json")
                    .endsWith("}");
            assertThat(send(post("?election=other&name=bill&action=PAUSE", "")))
                    .startsWith("403")
                    .contains("{'message':");

            assertThat(send(post("?election=shop&name=bill&action=PAUSE", "")))
                    .startsWith("200")
                    .endsWith(" {}");
            assertThat(isPaused(context)).isTrue();
        }
    }
}
