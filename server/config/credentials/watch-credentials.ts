import type { Log } from '#server/observability/logger.ts';
import { type Config } from '../config.ts';
import { watchFiles, type ConfigInput } from '../config-source.ts';
import { readJsonWebTokens } from './read-json-web-tokens.ts';
import { readTokens } from './token-file.ts';

export type Credentials = Pick<Config, 'tokenRoles' | 'tokenNames' | 'jsonWebTokens'>;

/** Watches the files of tokens and keys: an issuer may change its keys, and an operator may revoke a token. */
export function watchCredentials(options: {
  readonly input: ConfigInput;
  readonly config: Credentials;
  readonly log: Pick<Log, 'info' | 'warn'>;
  readonly onChange: (credentials: Credentials) => void;
}): () => void {
  const { input, config, log, onChange } = options;
  const { tokenRoles, tokenNames, jsonWebTokens } = config;
  // Whether tokens are needed at all is decided at the start.
  if (tokenRoles === null && jsonWebTokens === null) return () => {};
  return watchFiles<Credentials>({
    input,
    log,
    values: { tokenRoles, ...(tokenNames === undefined ? {} : { tokenNames }), jsonWebTokens },
    read: (source) => ({ ...readTokens(source), jsonWebTokens: readJsonWebTokens(source) }),
    onChange: (credentials) => {
      log.info({ tokens: credentials.tokenRoles?.size ?? 0 }, 'the accepted tokens were replaced');
      onChange(credentials);
    },
    refusal: 'invalid token file; the previous tokens stay valid',
  });
}
