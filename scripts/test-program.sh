# The built tests, for the scripts that run them.
# shellcheck shell=bash

build_folder=$(dirname "${BASH_SOURCE[0]}")/../${EVENKEEL_BUILD_FOLDER:-.build}
test_program=("$build_folder/debug/evenkeelPackageTests.xctest" --testing-library swift-testing)
test_names=$("${test_program[@]}" --list-tests)

# `swift test` passes if a pattern matches no test, so a renamed suite would silently stop running. This function fails
# instead. It checks each alternative of `A|B` by itself, so a pattern must have no `|` inside parentheses.
check_patterns() {
    local previous='' argument alternative alternatives
    for argument in "$@"; do
        if [ "$previous" = --filter ] || [ "$previous" = --skip ]; then
            IFS='|' read -ra alternatives <<<"$argument"
            for alternative in "${alternatives[@]}"; do
                if ! grep -qP -- "$alternative" <<<"$test_names"; then
                    echo "error: $previous $alternative matches no test" >&2
                    exit 1
                fi
            done
        fi
        previous=$argument
    done
}
