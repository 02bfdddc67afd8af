package io.mainstay.it;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.tools.TestTools;

import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Drives Debian's headless Chromium through its `chromedriver`.
///
/// Nothing is downloaded. If either program is not on the `PATH`, the test is skipped. With
/// `MAINSTAY_CI=true` it fails instead, so that CI cannot pass without checking anything.
public final class HeadlessBrowser implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ChromeDriver driver;

    private HeadlessBrowser(ChromeDriver driver) {
        this.driver = driver;
    }

    public static HeadlessBrowser open() {
        return open("en-US");
    }

    /// @param languages the user's preferred languages, separated by commas
    static HeadlessBrowser open(String languages) {
        String chromium = TestTools.require("chromium");
        String chromedriver = TestTools.require("chromedriver");
        ChromeOptions options = new ChromeOptions();
        options.setBinary(chromium);
        options.addArguments(
                "--headless=new",
                "--accept-lang=" + languages,
                "--no-sandbox",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-extensions",
                "--disable-gpu",
                "--force-prefers-reduced-motion",
                "--no-first-run",
                "--window-size=1440,900");
        options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
        ChromeDriverService service =
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(new File(chromedriver))
                        .usingAnyFreePort()
                        .build();
        return new HeadlessBrowser(new ChromeDriver(service, options));
    }

    public void navigate(String url) {
        driver.get(url);
    }

    /// Waits until the page shows this text somewhere.
    public void awaitText(String text) {
        awaitText("body", text);
    }

    /// Waits until an element shows this text.
    public void awaitText(String selector, String text) {
        Conditions.await(
                selector + " with '" + text + "'",
                TIMEOUT,
                () -> texts(selector).stream().anyMatch(shown -> shown.contains(text)));
    }

    /// Waits until no element shows this text any more.
    public void awaitNoText(String selector, String text) {
        Conditions.await(
                selector + " without '" + text + "'",
                TIMEOUT,
                () -> texts(selector).stream().noneMatch(shown -> shown.contains(text)));
    }

    /// Returns the texts of the matching elements. Reads them in one step, because the page may
    /// change at any time.
    @SuppressWarnings("unchecked")
    List<String> texts(String selector) {
        return (List<String>)
                script(
                        "return [...document.querySelectorAll(arguments[0])].map((e) => e.innerText)",
                        selector);
    }

    public Object script(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /// Waits for a link or button with this text and clicks it.
    public void click(String text) {
        Conditions.await("a link or button '" + text + "'", TIMEOUT, () -> tryClick(text));
    }

    /// Clicks the button with this `aria-label`. Use it where several buttons show the same text.
    public void clickByLabel(String label) {
        Conditions.await(
                "a button called '" + label + "'",
                TIMEOUT,
                () -> tryClick(label, button -> label.equals(labelWithoutBidiMarks(button))));
    }

    /// The console wraps user-chosen names in Unicode bidi isolation marks.
    private static String labelWithoutBidiMarks(WebElement button) {
        String label = button.getDomAttribute("aria-label");
        return label == null ? "" : label.replaceAll("[\u2068\u2069]", "");
    }

    private boolean tryClick(String text) {
        return tryClick(text, each -> each.getText().equals(text));
    }

    /// Returns the links and buttons whose text or label may equal `text`.
    ///
    /// One script selects them, because each check of an element is a WebDriver round trip.
    @SuppressWarnings("unchecked")
    private List<WebElement> candidates(String text) {
        return (List<WebElement>)
                script(
                        """
                        const plain = (s) => (s ?? '').replace(/[\\s\\p{Cf}]/gu, '').toLowerCase();
                        return [...document.querySelectorAll('a, button')].filter((e) =>
                            [e.innerText, e.textContent, e.getAttribute('aria-label')]
                                .some((s) => plain(s).includes(plain(arguments[0]))));
                        """,
                        text);
    }

    private boolean tryClick(String text, Predicate<WebElement> wanted) {
        try {
            for (WebElement each : candidates(text)) {
                if (wanted.test(each)) {
                    each.click();
                    return true;
                }
            }
        } catch (StaleElementReferenceException changed) {
            // The page changed meanwhile; the caller retries.
        }
        return false;
    }

    void choose(String selector, String value) {
        Conditions.await(
                "the choice '" + value + "' of " + selector,
                TIMEOUT,
                () -> {
                    // An option whose text is its value has no `value` attribute.
                    driver.findElements(By.cssSelector(selector + " option")).stream()
                            .filter(option -> value.equals(option.getDomProperty("value")))
                            .findFirst()
                            .orElseThrow()
                            .click();
                    return true;
                });
    }

    /// Replaces the content of the form field with this name.
    public void fill(String name, String text) {
        Conditions.await(
                "a field '" + name + "'",
                TIMEOUT,
                () -> {
                    WebElement field = driver.findElement(By.name(name));
                    field.clear();
                    if (field.getTagName().equals("textarea")) {
                        // clear() fires no input event, so an editor may have restored its text
                        // since.
                        script(
                                "arguments[0].value = ''; arguments[0].dispatchEvent(new Event('input'))",
                                field);
                    }
                    field.sendKeys(text);
                    return true;
                });
    }

    /// Selects a file for the form field with this name.
    void upload(String name, Path file) {
        driver.findElement(By.name(name)).sendKeys(file.toString());
    }

    /// Types into the focused element.
    void type(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
    }

    void press(Keys key) {
        type(key);
    }

    /// Sets the window width.
    public void resizeWidth(int pixels) {
        driver.manage().window().setSize(new Dimension(pixels, 900));
    }

    /// Saves a picture of the window, for a person to review.
    public void saveScreenshot(Path file) throws IOException {
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    /// Saves the page in both themes to `target/screenshots`.
    void saveScreenshots(String name) throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "screenshots"));
        for (String theme : List.of("dark", "light")) {
            script(
                    "document.documentElement.dataset.theme = arguments[0]; dispatchEvent(new Event('themechange')); return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))",
                    theme);
            saveScreenshot(directory.resolve(name + "-" + theme + ".png"));
        }
    }

    /// Returns the errors that the browser logged since the last call, such as script errors and
    /// content security policy violations.
    public List<String> errors() {
        List<String> complaints = new ArrayList<>();
        for (LogEntry entry : driver.manage().logs().get(LogType.BROWSER)) {
            complaints.add(entry.getLevel() + " " + entry.getMessage());
        }
        return complaints;
    }

    @Override
    public void close() {
        driver.quit();
    }
}
