# SPDX-License-Identifier: BSL-1.0
#
# Completes the commands and options of hearsay, hearsay-pages, hearsay-server and hearsay-sim in Bash. It reads them from --help.

_hearsay() {
  local program=$1 word
  # _hearsay_words [COMMAND]: the options and commands. Before CLI11 2.5, "-h,--help" is one word.
  _hearsay_words() {
    "$program" "$@" --help 2>/dev/null | awk '
      match($0, /^ +-/) && RLENGTH < 20 { for (i = 1; $i ~ /^-/; ++i) { word = $i; gsub(",", " ", word); print word } }
      commands && /^  [a-z]/ { print $1 }
      tolower($0) ~ /^subcommands:/ { commands = 1 }'
  }
  local words
  words=$(_hearsay_words)
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    if [[ $word == [a-z]* && " ${words//$'\n'/ } " == *" $word "* ]]; then
      words=$(_hearsay_words "$word")
      break
    fi
  done
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "${COMP_WORDS[COMP_CWORD]}")
}
complete -o default -F _hearsay hearsay hearsay-pages hearsay-server hearsay-sim
