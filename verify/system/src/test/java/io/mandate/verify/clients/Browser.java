package io.mandate.verify.clients;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.fixtures.ExternalTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.regex.Pattern;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;

/** Headless Chromium. */
final class Browser implements AutoCloseable {
    /** With {@code -Dconsole.screenshots=../../docs/images}, the test renews the pictures of the documentation. */
    private static final Path SCREENSHOTS = Path.of(System.getProperty("console.screenshots", "target/screenshots"));

    final ChromeDriver driver;

    Browser() {
        ChromeOptions options = new ChromeOptions()
                .setBinary(ExternalTool.CHROMIUM.path().toFile())
                .addArguments(
                        "--headless",
                        "--hide-scrollbars",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--no-proxy-server");
        options.setAcceptInsecureCerts(true);
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(ExternalTool.CHROMEDRIVER.path().toFile())
                        .build(),
                options);
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 1200, "height", 860, "deviceScaleFactor", 1, "mobile", false));
    }

    WebElement find(String selector) {
        return driver.findElement(By.cssSelector(selector));
    }

    /** By the keyboard. */
    void follow(String link) {
        driver.findElement(By.linkText(link)).sendKeys(Keys.ENTER);
    }

    /** Into the element that has the focus. */
    void type(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Waits until the visible text of an element matches, and returns it with single blanks. */
    String await(String selector, String pattern) {
        String script = "const found = document.querySelector(arguments[0]); return found?.checkVisibility()"
                + " ? found.innerText : ''";
        return eventually(
                selector + " shows " + pattern,
                Duration.ofMinutes(2),
                () -> String.valueOf(driver.executeScript(script, selector)).replaceAll("\\s+", " "),
                Pattern.compile(pattern).asPredicate());
    }

    void screenshot(String name) throws IOException {
        Files.write(
                Files.createDirectories(SCREENSHOTS).resolve("console-" + name + ".png"),
                driver.getScreenshotAs(OutputType.BYTES));
    }

    /** What a screen reader would announce without a name. */
    List<String> unnamed() {
        return driver.findElements(By.cssSelector("header a, button, input, table, canvas")).stream()
                .filter(element -> element.isDisplayed()
                        && String.valueOf(element.getAccessibleName()).isBlank())
                .map(WebElement::getTagName)
                .toList();
    }

    /** Failures of scripts, and what the page's policy has blocked: every request to another host. */
    List<String> errors() {
        return driver.manage().logs().get("browser").getAll().stream()
                .filter(entry -> entry.getLevel().equals(Level.SEVERE))
                .map(LogEntry::getMessage)
                .filter(message -> !message.contains("/v3/"))
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
