package io.mandate.cli.manual;

/** The shells for which there is completion. */
enum Shell {
    BASH("bash-completion/completions/mandate"),
    ZSH("zsh/vendor-completions/_mandate"),
    FISH("fish/vendor_completions.d/mandate.fish");

    /** Where the shell looks for the script, below {@code /usr/share}. */
    final String file;

    Shell(String file) {
        this.file = file;
    }

    String script(Topic root) {
        return switch (this) {
            case BASH -> BashCompletion.of(root);
            case ZSH -> ZshCompletion.of(root);
            case FISH -> FishCompletion.of(root);
        };
    }
}
