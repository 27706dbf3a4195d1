import { operatorToken } from './accounts.ts';

/** Well before a token expires: a command may run for weeks. */
const renewalMs = 3_600_000;

/** Gives the clients of this process the token of an operator of a cluster with accounts. `secret`: that of the cluster. */
export async function operateWith(secret: string): Promise<void> {
  const renew = async (): Promise<void> => {
    process.env['INSTAFACE_TOKEN'] = await operatorToken(secret);
  };
  await renew();
  setInterval(() => void renew(), renewalMs).unref();
}
