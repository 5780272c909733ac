# shellcheck shell=sh disable=SC2034,SC2154 # it shares its variables with the launchers
# Finds a Java that is new enough. The launchers of a distribution and of a clone read this file, after they have
# defined mandate_fail and mandate_resolve. It changes no variable of the caller: JAVA_HOME may be meant for the
# command of 'mandate run'.

mandate_java_min=25

# Sets mandate_version, mandate_java_home and mandate_build_of_java for the program in mandate_java.
mandate_identify_java() {
    mandate_version=
    mandate_build_of_java=
    mandate_resolve "$mandate_java"
    mandate_java_home=${mandate_file%/*}/..
    if [ -r "$mandate_java_home/release" ]; then
        while read -r mandate_next || [ -n "$mandate_next" ]; do
            mandate_build_of_java="$mandate_build_of_java $mandate_next"
            case $mandate_next in
            JAVA_VERSION=\"*) mandate_version=${mandate_next#*\"} ;;
            esac
        done <"$mandate_java_home/release"
    fi
    if [ -z "$mandate_version" ]; then
        # Only the JVM knows what a version manager's shim starts. The caller's options might start an agent in it.
        mandate_next=$(JAVA_TOOL_OPTIONS='' JDK_JAVA_OPTIONS='' _JAVA_OPTIONS='' \
            "$mandate_java" -XshowSettings:properties -version 2>&1 </dev/null) || true
        mandate_build_of_java=$(printf '%s\n' "$mandate_next" | grep -E '^ *java\.(home|vendor|vm\.version) = ') || true
        mandate_java_home=$(printf '%s\n' "$mandate_next" | sed -n 's/^ *java\.home = //p')
        mandate_version=$(printf '%s\n' "$mandate_next" | sed -n 's/^ *java\.version = //p')
    fi
    # Java 8 calls itself 1.8.
    mandate_version=${mandate_version#1.}
    mandate_version=${mandate_version%%[!0-9]*}
}

# Whether a program is a Java that is new enough and has a tool. If not, mandate_unfit says why.
mandate_java_fits() { # PROGRAM TOOL
    mandate_java=$1
    mandate_unfit="there is no program $1"
    [ -f "$1" ] && [ -x "$1" ] || return 1
    mandate_identify_java
    mandate_unfit="$1 does not tell its version"
    [ -n "$mandate_version" ] || return 1
    mandate_unfit="$1 is Java $mandate_version"
    [ "$mandate_version" -ge $mandate_java_min ] || return 1
    mandate_unfit="$1 has no $2"
    [ -x "$mandate_java_home/bin/$2" ]
}

# Sets mandate_java to the Java of JAVA_HOME_FOR_MANDATE. Without that variable, it takes the first that fits of
# JAVA_HOME, the PATH and /usr/lib/jvm.
mandate_find_java() { # TOOL, what is needed
    if [ -n "${JAVA_HOME_FOR_MANDATE:-}" ]; then
        mandate_java_fits "$JAVA_HOME_FOR_MANDATE/bin/java" "$1" ||
            mandate_fail "$2 $mandate_java_min or newer is needed, but $mandate_unfit:" \
                "correct JAVA_HOME_FOR_MANDATE, or unset it"
        return 0
    fi
    mandate_first_unfit=
    if [ -n "${JAVA_HOME:-}" ]; then
        ! mandate_java_fits "$JAVA_HOME/bin/java" "$1" || return 0
        mandate_first_unfit=$mandate_unfit
    fi
    if mandate_java=$(command -v java); then
        ! mandate_java_fits "$mandate_java" "$1" || return 0
        mandate_first_unfit=${mandate_first_unfit:-$mandate_unfit}
    fi
    for mandate_release in /usr/lib/jvm/*/release; do
        ! mandate_java_fits "${mandate_release%/*}/bin/java" "$1" || return 0
    done
    mandate_fail "$2 $mandate_java_min or newer is needed, but ${mandate_first_unfit:-there is no java on the PATH}:" \
        "install it, or set JAVA_HOME_FOR_MANDATE to its directory"
}
