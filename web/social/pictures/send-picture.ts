import { CombinedError } from 'urql';
import { GraphError, type FileOptions } from '#server/client/client.ts';
import { failureOf } from '../../connection/failure.ts';
import { graph } from '../../connection/page-client.ts';
import { PictureProblem, smallerPicture } from './smaller-picture.ts';

/** A picture that was sent, or why it was not. */
export type SentPicture = { readonly path: string } | { readonly problem: string };

/** Makes a picture small and sends it. `sideMax`: in pixels. */
export async function sendPicture(
  file: Blob,
  sideMax: number,
  onProgress?: FileOptions['onProgress'],
): Promise<SentPicture> {
  try {
    return { path: await graph.sendPicture(await smallerPicture(file, sideMax), { onProgress }) };
  } catch (error) {
    if (error instanceof PictureProblem) return { problem: error.message };
    if (!(error instanceof GraphError)) throw error;
    return { problem: failureOf(new CombinedError({ graphQLErrors: [...error.errors] })).text };
  }
}
