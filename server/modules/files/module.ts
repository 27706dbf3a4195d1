import { withTraits } from '#server/gateway/resolvers/resolver.ts';
import type { ReferenceScalar } from '#server/graph/declarations.ts';
import type { Module } from '../module.ts';
import { followPictures } from './evaluate-pictures.ts';
import { keepFileAddresses } from './keep-addresses.ts';
import { objectRemoval, pictureExpiry, urgentRemoval } from './picture-expiry.ts';
import { detailsResolvers, pictureResolvers, withPictureDetails } from './picture-fields.ts';
import { pictureOperations } from './picture-operations.ts';
import { PictureRoutes } from './picture-route.ts';
import { storageOf } from './picture-storage.ts';
import { isFileKey, isPrivateKey, pictureKey } from './stored-pictures.ts';
import { followCharges } from './unused-bytes.ts';

export const pictures: Module = {
  laterFiles: ['picture', 'file', 'take-down', 'discard', 'status-pictures', 'user-picture', 'keep-addresses'].map(
    (name) => `server/modules/files/${name}.graphql`,
  ),
  scalars: {
    Picture: addresses({ isFile: false, isPrivate: false }, 'an address that POST /pictures has answered'),
    PrivatePicture: addresses({ isFile: false, isPrivate: true }, 'the address of a picture that was sent as private'),
    File: addresses({ isFile: true, isPrivate: false }, 'an address that POST /files has answered'),
    PrivateFile: addresses({ isFile: true, isPrivate: true }, 'the address of a file that was sent as private'),
  },
  extendSchema: withPictureDetails,
  resolvers: {
    ...detailsResolvers,
    Mutation: { takeDownFile: removing('take-down-file'), discardFile: removing('discard-file'), keepFileAddresses },
  },
  derivedResolvers: pictureResolvers,
  operations: pictureOperations,
  afterCommand: (draft, before, command) => {
    followPictures(draft, before, command);
    followCharges(draft);
  },
  functionCalls: {
    takeDownFile: {
      operation: 'take-down-file',
      description: 'Removes pictures or files at once, also for all other entities that refer to them.',
    },
    discardFile: {
      operation: 'discard-file',
      description: 'Removes pictures or files as soon as no entity refers to them, and not a day later.',
    },
  },
  leaderTasks: (leader, { config, log }) => {
    if (!config.pictures) return [pictureExpiry(leader)];
    const { store } = storageOf(config, log);
    return [
      pictureExpiry(leader),
      objectRemoval(leader, store, config.archive?.keptHours),
      urgentRemoval(leader, store),
    ];
  },
  open: (host) => new PictureRoutes(host),
};

function addresses({ isFile, isPrivate }: Record<'isFile' | 'isPrivate', boolean>, wanted: string): ReferenceScalar {
  const isValid = (value: unknown): boolean => {
    const key = pictureKey(value);
    return key !== null && isFileKey(key) === isFile && isPrivateKey(key) === isPrivate;
  };
  // A client may send back what it has read, such as a list in another order.
  const stored = (value: unknown): unknown => (typeof value === 'string' ? value.split('?')[0] : value);
  return { isValid, wanted, ...(isPrivate && { stored }) };
}

function removing(name: string) {
  return withTraits({ role: 'operate' }, (_, { address }: { readonly address: string }, context, info) =>
    context.once(info, async () => {
      const operations = [{ kind: 'module', name, input: { address } }] as const;
      return (await context.mutate(info, { operations }, null)).commit;
    }),
  );
}
