package io.ringleader.cli.kubernetes;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A part of a Kubernetes object. Kubernetes leaves out empty fields, so a missing field counts as empty or 0. */
record Tree(JsonElement json) {
    private static final Pattern QUANTITY = Pattern.compile("(.*?)(?:([mkKMGTPE])(i?))?");

    Tree at(String... path) {
        JsonElement found = json;
        for (String name : path) {
            found = found instanceof JsonObject object && object.has(name) ? object.get(name) : JsonNull.INSTANCE;
        }
        return new Tree(found);
    }

    List<JsonElement> elements() {
        return json.isJsonArray() ? json.getAsJsonArray().asList() : List.of();
    }

    /** Returns the element of this list whose field has this value. */
    Tree where(String field, String value) {
        return elements().stream()
                .map(Tree::new)
                .filter(each -> each.text(field).equals(value))
                .findFirst()
                .orElse(new Tree(JsonNull.INSTANCE));
    }

    boolean has(String... path) {
        return !at(path).json.isJsonNull();
    }

    String text(String... path) {
        return has(path) ? at(path).json.getAsString() : "";
    }

    /** Also reads quantities, such as {@code 2Gi}, {@code 500M} or {@code 1e9}. */
    long number(String... path) {
        Matcher parts = QUANTITY.matcher(text(path));
        if (!has(path) || !parts.matches()) {
            return 0;
        }
        BigDecimal number = new BigDecimal(parts.group(1));
        String unit = parts.group(2);
        if (unit == null) {
            return number.longValue();
        } else if (unit.equals("m")) {
            return number.movePointLeft(3).longValue();
        }
        BigDecimal base = BigDecimal.valueOf(parts.group(3).isEmpty() ? 1_000 : 1_024);
        return number.multiply(base.pow("KMGTPE".indexOf(unit.toUpperCase(Locale.ROOT)) + 1))
                .longValue();
    }
}
