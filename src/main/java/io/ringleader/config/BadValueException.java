package io.ringleader.config;

/** Says what is wrong with one value, and what would be right. */
final class BadValueException extends Exception {
    private static final long serialVersionUID = 1L;

    final String problem;
    final String remedy;

    BadValueException(String problem, String remedy) {
        super(problem + " " + remedy);
        this.problem = problem;
        this.remedy = remedy;
    }
}
