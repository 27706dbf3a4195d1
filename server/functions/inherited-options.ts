/** The options with which Node runs something else than the file that it is given, or waits for a debugger. */
const ofProgram =
  /^(-(e|p|pe|i)|--(eval|print|interactive|input-type|entry-url|debug-port|(inspect|watch|test|experimental-test)(-[\w-]+)?))(=|$)/;

/** What the process of jobs takes over from the program. The other options of Node may be needed to load the functions. */
export function inheritedOptions({ env, execArgv }: Pick<NodeJS.Process, 'env' | 'execArgv'>) {
  // Spaces separate the words of this variable, except within double quotes.
  const words = env['NODE_OPTIONS']?.match(/(?:"(?:\\.|[^"\\])*"|[^ "])+/g) ?? [];
  return { execArgv: inheritedWords(execArgv), env: { ...env, NODE_OPTIONS: inheritedWords(words).join(' ') } };
}

/** A word without a dash is the value of the option before it. */
function inheritedWords(words: readonly string[]): string[] {
  let isKept = true;
  return words.filter((word) => {
    if (word.startsWith('-')) isKept = !ofProgram.test(word);
    return isKept;
  });
}
