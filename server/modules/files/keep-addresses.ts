import type { MutationKeepFileAddressesArgs } from '#schema/generated/server.ts';
import { allOf, andThen } from '#server/gateway/context/maybe-promise.ts';
import { withTraits } from '#server/gateway/resolvers/resolver.ts';
import { readPicture } from './picture-files.ts';
import { contentOf, isTakenDown, pictureAddress, pictureKey } from './stored-pictures.ts';

export const keepFileAddresses = withTraits(
  { role: 'operate' },
  async (_, { addresses }: MutationKeepFileAddressesArgs, context, info) => {
    const operations = [{ kind: 'module', name: 'keep-addresses', input: { addresses } }] as const;
    await context.once(info, () => context.mutate(info, { operations }, null));
    const ifMissing = (key: string) =>
      andThen(readPicture(context.unfiltered, key), (picture) =>
        picture && (isTakenDown(picture) || contentOf(key, picture)) ? [] : [pictureAddress(key)],
      );
    return (await allOf(addresses.flatMap((address) => pictureKey(address) ?? []).map(ifMissing))).flat();
  },
);
