import type { Module } from '../module.ts';
import { followPictures, pictureOperations } from './evaluate-pictures.ts';
import { pictureExpiry } from './picture-expiry.ts';
import { PictureRoutes } from './picture-route.ts';
import { pictureKey } from './stored-pictures.ts';

export const pictures: Module = {
  laterFiles: ['picture', 'status-pictures', 'user-picture'].map((name) => `server/modules/pictures/${name}.graphql`),
  scalars: {
    Picture: { isValid: (value) => pictureKey(value) !== null, wanted: 'an address that POST /pictures has answered' },
  },
  operations: pictureOperations,
  afterCommand: followPictures,
  leaderTasks: (leader) => [pictureExpiry(leader)],
  reportFlags: ['takesPictures'],
  open: (host) => new PictureRoutes(host),
};
