import type { MutationKeepFileAddressesArgs } from '#schema/generated/server.ts';
import { allOf, andThen } from '#server/gateway/context/maybe-promise.ts';
import { withTraits } from '#server/gateway/resolvers/resolver.ts';
import { readFileEntity } from './file-server.ts';
import { contentOf, isTakenDown, filePath, fileKey } from './stored-files.ts';

export const keepFileAddresses = withTraits(
  { role: 'operate' },
  async (_, { addresses }: MutationKeepFileAddressesArgs, context, info) => {
    const operations = [{ kind: 'module', name: 'keep-addresses', input: { addresses } }] as const;
    await context.once(info, () => context.mutate(info, { operations }, null));
    const ifMissing = (key: string) =>
      andThen(readFileEntity(context.unfiltered, key), (file) =>
        file && (isTakenDown(file) || contentOf(key, file)) ? [] : [filePath(key)],
      );
    return (await allOf(addresses.flatMap((address) => fileKey(address) ?? []).map(ifMissing))).flat();
  },
);
