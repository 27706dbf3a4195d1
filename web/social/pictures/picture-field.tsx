import type { ReactNode } from 'react';
import type { PersonLineFragment } from '../../generated/graphql.ts';
import { isPicture } from '../../parts/picture.tsx';
import { Avatar } from '../people/person-line.tsx';
import { PictureInput } from './picture-input.tsx';
import { useTakesPictures } from './use-takes-pictures.ts';
import '../../styles/pictures.css';

/** Lists show it in 40 pixels, the page of the person in 80, and the large view as it is. */
const SIDE_MAX = 480;

interface PictureFieldProps {
  /** With the picture that the form has. */
  readonly person: PersonLineFragment;
  /** Called with the path of the chosen picture, or an empty text. */
  readonly onChange: (picture: string) => void;
}

/** The picture of a profile that is being edited. */
export function PictureField({ person, onChange }: PictureFieldProps): ReactNode {
  const takesPictures = useTakesPictures();
  const { picture } = person.properties;
  if (takesPictures === false) return null;
  return (
    <div className="picture-field">
      <Avatar of={person} size="large" />
      {takesPictures === null ? null : (
        <PictureInput
          pictures={isPicture(picture) ? [picture] : []}
          sideMax={SIDE_MAX}
          isAvatar
          onChange={([chosen = '']) => onChange(chosen)}
        />
      )}
    </div>
  );
}
