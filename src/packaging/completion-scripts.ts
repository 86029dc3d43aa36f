/** Makes shell completion from a program's help, for programs without a `completion` command of their own. */
import type { Help } from "./help-tree.ts";

export type Shell = "bash" | "zsh" | "fish";

export function completionScript(shell: Shell, program: string, tree: readonly Help[]): string {
  // The first matching case wins, so subcommands come before their parents.
  const cases = tree.toReversed().map(({ words, commands, options }) => ({
    begins: words.map((word) => `${word} `).join(""),
    offers: [...commands, ...options].join(" "),
  }));
  // Shell code that sets `offers` to the subcommands and options for the words typed so far. The bash and zsh scripts
  // then drop the options unless a dash was typed, and complete file names for the value of an option.
  const choice = (line: string): string => `local offers
case "${line}" in
${cases.map(({ begins, offers }) => `  "${begins}"*) offers="${offers}" ;;`).join("\n")}
esac`;
  switch (shell) {
    case "bash":
      return `_${program}() {
${choice(`\${COMP_WORDS[*]:1:COMP_CWORD-1} `)}
[[ $2 == -* ]] || offers=\${offers%%--*}
[[ $2 != -* && $3 == -* ]] || mapfile -t COMPREPLY < <(compgen -W "$offers" -- "$2")
}
complete -o default -F _${program} ${program}
`;
    case "zsh":
      return `#compdef ${program}
${choice(`\${words[2,CURRENT-1]} `)}
[[ $PREFIX == -* ]] || offers=\${offers%%--*}
[[ $PREFIX == -* || $words[CURRENT-1] != -* ]] && compadd -- \${=offers} || _files
`;
    case "fish":
      return `function __${program}_offers
  set -l words (commandline -opc)
  switch "$words[2..] "
${cases.map(({ begins, offers }) => `    case "${begins}*"\n      printf '%s\\n' ${offers}`).join("\n")}
  end
end
complete -c ${program} -a '(__${program}_offers)'
`;
  }
}
