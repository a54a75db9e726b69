package io.ringleader.storage.disk;

/**
 * Another program has deleted or replaced files of the running node. Callers treat this like a lack of file descriptors:
 * they give up their temporary file, free no space, and try again later.
 */
public final class FileGoneException extends NoDescriptorException {
    private static final long serialVersionUID = 1L;

    /** @param finding what the node has seen, as a sentence */
    public FileGoneException(String finding) {
        super(finding);
    }

    @Override
    public String problem() {
        return "A file is gone";
    }
}
