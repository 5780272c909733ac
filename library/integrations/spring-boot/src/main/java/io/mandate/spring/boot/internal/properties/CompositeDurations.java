package io.mandate.spring.boot.internal.properties;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * A bind handler that accepts composite durations such as {@code 1h30m} in {@code mandate.*} properties, as Mandate's
 * annotations do. It is not a converter, because a converter would also affect the application's own properties.
 */
public final class CompositeDurations extends AbstractBindHandler {
    private static final ConfigurationPropertyName OURS = ConfigurationPropertyName.of("mandate");

    public CompositeDurations(BindHandler parent) {
        super(parent);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        if (OURS.isAncestorOf(name) && target.getType().toClass() == Duration.class) {
            String text = textOf(name, context);
            try {
                // Spring's parser would read a lone plus or minus sign as zero.
                if (text.chars().anyMatch(Character::isDigit)) {
                    Duration read = DurationFormatterUtils.parse(text, DurationFormat.Style.COMPOSITE);
                    return onSuccess(name, target, context, read);
                }
            } catch (IllegalArgumentException neither) {
                error.addSuppressed(neither);
            }
        }
        return super.onFailure(name, target, context, error);
    }

    /** Returns a property as it was written, with its placeholders resolved. */
    public static String textOf(ConfigurationPropertyName name, BindContext context) {
        return String.valueOf(context.getBinder()
                        .bind(name, Bindable.of(String.class))
                        .orElse(""))
                .strip();
    }
}
