/** The smaller sizes, with the pixels of their longer side. */
export const pictureSizes = { tiny: 160, small: 480, medium: 1_080, large: 2_048 } as const;
export type PictureSize = keyof typeof pictureSizes;
/** A copy without metadata: a smaller size, or the full one, which an app with rules serves in place of the original. */
export type CopySize = PictureSize | 'full';

export const picturePixelsMax = 65_000_000;

/** In pixels, of the picture when it is upright. */
export type Dimensions = { readonly width: number; readonly height: number };

export function isPictureSize(name: string): name is PictureSize {
  return Object.hasOwn(pictureSizes, name);
}

/** A picture is never enlarged. */
export function scaledTo(size: PictureSize, { width, height }: Dimensions): Dimensions {
  const scale = Math.min(1, pictureSizes[size] / Math.max(width, height));
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) };
}
