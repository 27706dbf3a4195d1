import type { Module } from '../module.ts';
import { followPictures } from './evaluate-pictures.ts';
import { objectRemoval, pictureExpiry } from './picture-expiry.ts';
import { detailsResolvers, pictureResolvers, withPictureDetails } from './picture-fields.ts';
import { pictureOperations } from './picture-operations.ts';
import { PictureRoutes } from './picture-route.ts';
import { storageOf } from './picture-storage.ts';
import { isPrivateKey, pictureKey } from './stored-pictures.ts';

export const pictures: Module = {
  laterFiles: ['picture', 'status-pictures', 'user-picture'].map((name) => `server/modules/pictures/${name}.graphql`),
  scalars: {
    Picture: { isValid: isAddress({ isPrivate: false }), wanted: 'an address that POST /pictures has answered' },
    PrivatePicture: {
      isValid: isAddress({ isPrivate: true }),
      wanted: 'the address of a picture that was sent as private',
      // A client may send back what it has read, such as a list in another order.
      stored: (value) => (typeof value === 'string' ? value.split('?')[0] : value),
    },
  },
  extendSchema: withPictureDetails,
  resolvers: detailsResolvers,
  derivedResolvers: pictureResolvers,
  operations: pictureOperations,
  afterCommand: followPictures,
  leaderTasks: (leader, { config, log }) => [
    pictureExpiry(leader),
    ...(config.pictures ? [objectRemoval(leader, storageOf(config, log).store, config.archive?.keptHours)] : []),
  ],
  open: (host) => new PictureRoutes(host),
};

function isAddress({ isPrivate }: { readonly isPrivate: boolean }): (value: unknown) => boolean {
  return (value) => {
    const key = pictureKey(value);
    return key !== null && isPrivateKey(key) === isPrivate;
  };
}
