import { withTraits } from '#server/gateway/resolvers/resolver.ts';
import type { ReferenceScalar } from '#server/graph/declarations.ts';
import type { Module } from '../module.ts';
import { followFiles } from './evaluate-files.ts';
import { keepFileAddresses } from './keep-addresses.ts';
import { objectRemoval, fileExpiry, storeClaim, urgentRemoval } from './file-expiry.ts';
import { detailsResolvers, fileResolvers, withFileDetails } from './file-fields.ts';
import { fileOperations } from './file-operations.ts';
import { FileRoutes } from './file-routes.ts';
import { storageOf } from './file-storage.ts';
import { isPlainFileKey, isPrivateKey, fileKey } from './stored-files.ts';
import { followCharges } from './unused-bytes.ts';

export const files: Module = {
  laterFiles: ['picture', 'file', 'take-down', 'discard', 'status-pictures', 'user-picture', 'keep-addresses'].map(
    (name) => `server/modules/files/${name}.graphql`,
  ),
  scalars: {
    Picture: pathScalar({ isFile: false, isPrivate: false }, 'a path that POST /pictures has answered'),
    PrivatePicture: pathScalar({ isFile: false, isPrivate: true }, 'the path of a picture that was sent as private'),
    File: pathScalar({ isFile: true, isPrivate: false }, 'a path that POST /files has answered'),
    PrivateFile: pathScalar({ isFile: true, isPrivate: true }, 'the path of a file that was sent as private'),
  },
  extendSchema: withFileDetails,
  resolvers: {
    ...detailsResolvers,
    Mutation: { takeDownFile: removing('take-down-file'), discardFile: removing('discard-file'), keepFileAddresses },
  },
  derivedResolvers: fileResolvers,
  operations: fileOperations,
  afterCommand: (draft, before, command) => {
    followFiles(draft, before, command);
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
    if (!config.pictures) return [fileExpiry(leader)];
    const { store } = storageOf(config, log);
    const removals = [objectRemoval(leader, store, config.archive?.keptHours), urgentRemoval(leader, store)];
    return [fileExpiry(leader), ...removals, storeClaim(config.pictures.store, store)];
  },
  open: (host) => new FileRoutes(host),
};

function pathScalar({ isFile, isPrivate }: Record<'isFile' | 'isPrivate', boolean>, wanted: string): ReferenceScalar {
  const isValid = (value: unknown): boolean => {
    const key = fileKey(value);
    return key !== null && isPlainFileKey(key) === isFile && isPrivateKey(key) === isPrivate;
  };
  // A client may send back what it has read, such as a list in another order.
  const stored = (value: unknown): unknown => (typeof value === 'string' ? value.split('?')[0] : value);
  return { isValid, wanted, ...(isPrivate ? { stored } : { privateKind: isFile ? 'PrivateFile' : 'PrivatePicture' }) };
}

function removing(name: string) {
  return withTraits({ role: 'operate' }, (_, { address }: { readonly address: string }, context, info) =>
    context.once(info, async () => {
      const operations = [{ kind: 'module', name, input: { address } }] as const;
      return (await context.mutate(info, { operations }, null)).commit;
    }),
  );
}
