import type { Config } from './config.ts';
import type { ConfigSource } from './config-source.ts';

const choices = ['off', 'all', 'existing'] as const;

/** The settings of the links that accounts mail. */
export function readLinkSettings(source: ConfigSource): Pick<Config, 'linkPage' | 'signInByLink'> {
  const choose = (text: string) => choices.find((choice) => choice === text) ?? null;
  return {
    linkPage: source.read('linkPage', 'a path such as /welcome, or a URL, without "#"', readPage) ?? undefined,
    signInByLink: source.read('signInByLink', 'all, existing (nobody signs up by a link) or off', choose) ?? 'off',
  };
}

/** The scheme may be that of a native app. */
function readPage(text: string): string | null {
  const isUrl = /^[a-z][a-z\d+.-]*:\/\//i.test(text) && URL.parse(text)?.username === '';
  return (isUrl || text.startsWith('/')) && !/[#\s]/.test(text) ? text : null;
}
