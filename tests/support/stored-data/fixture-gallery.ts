/** What the fixtures have from 0.4.0 on: large and private pictures, and cursors that an app has stored. */
import sharp from 'sharp';
import { connect } from '#server/client/client.ts';
import { askForData, askUntilAnswered } from '../cluster/cluster-process.ts';
import { bearing } from './fixture-app.ts';

/** The pictures are squares with these sides. Without compression, those over 320 pixels are too large for the log. */
export const sides = { poster: 340, scan: 20 } as const;

/** The side of a second scan. Only the fixtures up to 0.7.0 have it. */
export const largeScanSide = 330;

/** In the order of their creation. The gallery lists them in this order too, so the newest entity comes last. */
const titles = ['Zebra print', 'Дон print', 'apple print', 'Ärmel print', 'Яр print', 'Birke print'];

const page = (field: string, rest = ''): string =>
  `list: ${field}(first: $first, after: $after ${rest}) { edges { cursor node { title } } }`;
const ofGallery = (field: string, rest = ''): string => `gallery(name: "Hall") { ${page(field, rest)} }`;

export const listsOfPrints = {
  type: page('prints'),
  'by a string': page('prints', 'orderBy: { title: ASC }'),
  'by two properties': page('prints', 'orderBy: { year: DESC }, thenBy: { title: ASC }'),
  search: page('searchPrints', 'text: "print"'),
  associations: ofGallery('prints'),
  'filtered associations': ofGallery('prints', 'where: { year: { gt: 0 } }'),
  'sorted associations': ofGallery('prints', 'orderBy: { title: DESC }'),
  'sorted path': ofGallery('samePrints', 'orderBy: { title: ASC }'),
};

export interface PrintEdge {
  readonly cursor: string;
  readonly node: { readonly title: string };
}

export async function readPrints(
  url: string,
  list: string,
  after: string | null = null,
): Promise<readonly PrintEdge[]> {
  type Owner = { readonly list: { readonly edges: readonly PrintEdge[] }; readonly gallery?: Owner };
  const query = `query ($first: Int, $after: String) @read(consistency: LINEARIZABLE) { ${list} }`;
  const data = await askUntilAnswered<Owner>(url, query, { first: titles.length, after });
  return (data.gallery ?? data).list.edges;
}

/** `token`: that of an operator. */
export async function writeGallery(url: string, token: string): Promise<void> {
  const send = async (side: number, options = {}): Promise<string> => {
    const square = sharp({ create: { width: side, height: side, channels: 3, background: 'teal' } });
    const bytes = new Uint8Array(await square.png({ compressionLevel: 0 }).toBuffer());
    return await connect([url], { token }).sendPicture(new Blob([bytes], { type: 'image/png' }), options);
  };
  const scans = [await send(sides.scan, { private: true })];
  const operations = [
    { createGallery: { name: 'Hall', poster: await send(sides.poster), scans } },
    ...titles.map((title, nth) => ({ createPrint: { title, year: 1990 + (nth % 2) } })),
    ...titles.map((_, nth) => ({
      addAssociation: { from: '#0', type: 'shows', to: `#${nth + 1}`, time: `${2020 - nth}-01-01T00:00:00Z` },
    })),
  ];
  const batch = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';
  await askForData(url, batch, { input: { operations } }, bearing(token));
}
