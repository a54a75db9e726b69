package io.ringleader.lab.browser;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.Strictness;

/** Reads JSON as maps, lists, strings, doubles, booleans and nulls. Refuses everything that is not JSON. */
public final class JsonReader {
    private static final Gson GSON =
            new GsonBuilder().setStrictness(Strictness.STRICT).create();

    private JsonReader() {}

    public static Object parse(String text) {
        return GSON.fromJson(text, Object.class);
    }

    public static String quoted(String text) {
        return GSON.toJson(text);
    }
}
