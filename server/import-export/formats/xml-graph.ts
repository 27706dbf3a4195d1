/** GraphML (http://graphml.graphdrawing.org) and GEXF (https://gexf.net), as NetworkX, Gephi, igraph and yEd write them. */
import { SAXParser } from 'sax';
import { writtenByPrograms, type Column } from './column.ts';
import { nameIn } from './cell-values.ts';
import { FormatError } from './format-error.ts';
import { declaredForm, kindNamed, type DeclaredColumns } from './columns.ts';
import { orUnread, type PlainRecord } from './graph-record.ts';
import { type FileValues } from './file-values.ts';

/** A property that the file declares: a `key` of GraphML, an `attribute` of GEXF. */
interface DeclaredValue {
  readonly name: string;
  readonly type: string;
}

interface Value {
  readonly column: Column;
  readonly value: unknown;
}

/** A node or edge that is being read. Several can be open, because a node may contain a nested graph. */
interface OpenItem {
  readonly kind: 'node' | 'edge';
  readonly line: number;
  readonly attributes: Readonly<Record<string, string>>;
  readonly values: Value[];
  /** In GEXF, when it was there: the attributes of each spell. */
  readonly spells: Readonly<Record<string, string>>[];
}

/** XML attributes that do not become properties, or that are handled separately. */
const formal = new Set(['id', 'source', 'target', 'type', 'for', 'directed', 'pid']);
const timeNames = /^(?:time|date|start|timestamps?|intervals|spells)$/i;

/** Programs may write everything into one line. The parser takes much longer for a long text than for its pieces. */
const charactersPerPiece = 2 ** 14;

/** Throws FormatError, with the line, if the file is not valid XML. */
export async function* readXmlGraph(
  lines: AsyncIterable<readonly string[]>,
  values: FileValues,
  declared: DeclaredColumns = {},
): AsyncGenerator<readonly PlainRecord[]> {
  const reader = new XmlGraphReader(values, declared);
  for await (const some of lines) {
    const text = some.length === 0 ? '' : `${some.join('\n')}\n`;
    for (let from = 0; from < text.length; from += charactersPerPiece) {
      reader.read(text.slice(from, from + charactersPerPiece));
      yield reader.take();
    }
  }
  reader.end();
  yield reader.take();
}

class XmlGraphReader {
  readonly #parser = new SAXParser(true, { position: true, strictEntities: true });
  readonly #declared = new Map<string, DeclaredValue>();
  readonly #open: OpenItem[] = [];
  readonly #values: FileValues;
  readonly #ofTypes: DeclaredColumns;
  /** `of`: `node` or `edge`. Without it, both have the value. */
  readonly #defaults: { readonly of: string; readonly declared: DeclaredValue; readonly text: string }[] = [];
  /** The declaration that was read last. Its default may follow. */
  #latest: { readonly declared: DeclaredValue; readonly of: string } | null = null;
  /** The property whose value is the text of the current element. Null: the text is ignored. */
  #value: DeclaredValue | null = null;
  #text = '';
  /** GEXF declares the attributes of nodes and edges separately, and may use the same ids for both. */
  #class = '';
  #records: PlainRecord[] = [];

  constructor(values: FileValues, ofTypes: DeclaredColumns) {
    this.#ofTypes = ofTypes;
    this.#values = values;
    this.#parser.onopentag = ({ name, attributes }) => this.#begin(localName(name), textsOf(attributes));
    this.#parser.onclosetag = (name) => this.#close(localName(name));
    this.#parser.ontext = (text) => this.#addText(text);
    this.#parser.oncdata = (text) => this.#addText(text);
  }

  read(text: string): void {
    this.#checked(() => this.#parser.write(text));
  }

  end(): void {
    this.#checked(() => this.#parser.close());
  }

  take(): readonly PlainRecord[] {
    const records = this.#records;
    this.#records = [];
    return records;
  }

  #checked(act: () => void): void {
    try {
      act();
    } catch (error) {
      if (error instanceof FormatError || !(error instanceof Error)) throw error;
      const [reason = ''] = error.message.split('\n');
      throw new FormatError(`no XML: ${reason.toLowerCase()}`, this.#parser.line + 1);
    }
  }

  #begin(name: string, attributes: Readonly<Record<string, string>>): void {
    const { id = '', for: of = '' } = attributes;
    const item = this.#open.at(-1);
    switch (name) {
      case 'key':
        this.#declare(id, of, { name: attributes['attr.name'] ?? '', type: attributes['attr.type'] ?? 'string' });
        return;
      case 'attributes':
        this.#class = attributes['class'] ?? '';
        return;
      case 'attribute':
        this.#declare(`${this.#class} ${id}`, this.#class, {
          name: attributes['title'] ?? id,
          type: attributes['type'] ?? 'string',
        });
        return;
      case 'default':
        this.#expectText(this.#latest?.declared ?? null);
        return;
      case 'node':
      case 'edge':
        this.#open.push({ kind: name, line: this.#parser.line + 1, attributes, values: [], spells: [] });
        return;
      case 'hyperedge':
        this.#records.push({
          kind: 'unread',
          line: this.#parser.line + 1,
          cause: 'an edge has two ends, a hyperedge more',
        });
        return;
      case 'data':
        this.#expectText(this.#declared.get(attributes['key'] ?? '') ?? null);
        return;
      case 'spell':
        item?.spells.push(attributes);
        return;
      case 'attvalue':
        this.#set(item, this.#declared.get(`${item?.kind} ${of || id}`), attributes['value'] ?? '');
        return;
      // yEd keeps the name of a node in its drawing.
      case 'NodeLabel':
        this.#expectText({ name: 'label', type: 'string' });
    }
  }

  #declare(id: string, of: string, declared: DeclaredValue): void {
    this.#declared.set(id, declared);
    this.#latest = { declared, of };
  }

  /** The text of this element is the value of the property. */
  #expectText(value: DeclaredValue | null): void {
    this.#value = value;
    this.#text = '';
  }

  #addText(text: string): void {
    if (this.#value !== null) this.#text += text;
  }

  #close(name: string): void {
    if (name === 'data' || name === 'NodeLabel') {
      this.#set(this.#open.at(-1), this.#value, this.#text.trim());
      this.#value = null;
    } else if (name === 'default') {
      const text = this.#text.trim();
      if (this.#latest !== null && text !== '') this.#defaults.push({ ...this.#latest, text });
      this.#value = null;
    } else if (name === 'node' || name === 'edge') {
      const item = this.#open.pop();
      if (item === undefined) return;
      const names = new Set(item.values.map(({ column }) => column.form.title));
      for (const { of, declared, text } of this.#defaults)
        if ((of === name || of === 'all' || of === '') && !names.has(declared.name)) this.#set(item, declared, text);
      this.#records.push(this.#recordOf(item));
    }
  }

  #set(item: OpenItem | undefined, declared: DeclaredValue | null | undefined, value: unknown): void {
    if (item === undefined || !declared || declared.name === '' || value === '') return;
    const { name, type } = declared;
    const isName = item.kind === 'node' && (name === 'name' || name === 'label');
    const holds = item.kind === 'node' ? 'nodes' : 'edges';
    const ofType = declaredForm(name, { holds, titles: [], declared: this.#ofTypes });
    const column = this.#values.column(item.kind, {
      title: name,
      name,
      kind: isName ? 'text' : kindNamed(type),
      isTime: item.kind === 'edge' && timeNames.test(name),
      isLabel: isName && name === 'label' && ofType === null,
      ...ofType,
      writing: writtenByPrograms,
    });
    item.values.push({ column, value });
  }

  #recordOf(item: OpenItem): PlainRecord {
    const { kind, line, attributes } = item;
    const { id = '', source = '', target = '' } = attributes;
    // Values of the element itself are read first: its `start` is the time of an edge, even if it has a date too.
    const declared = item.values.splice(0);
    for (const [name, text] of Object.entries(attributes))
      if (!formal.has(name) && !/[.:]/.test(name)) this.#set(item, { name, type: typeOfAttribute(name) }, text);
    this.#addSpells(item);
    item.values.push(...declared);
    const fields = { columns: item.values.map(({ column }) => column), values: item.values.map(({ value }) => value) };
    return orUnread({ line }, () => {
      if (kind === 'node') return { kind, line, name: nameIn(id), fields };
      const ends = { from: nameIn(source), to: nameIn(target) };
      return { kind, line, ...ends, fields: fields.values.length === 0 ? null : fields };
    });
  }

  /** In the form of the attribute `intervals`: `[2010-01-01, 2010-02-01]; [2011-01-01]`. */
  #addSpells(item: OpenItem): void {
    const written = item.spells.map(({ start, timestamp, end }) => {
      const ends = [start ?? timestamp, end].filter((each) => each !== undefined);
      return `[${ends.join(', ')}]`;
    });
    this.#set(item, { name: 'spells', type: '' }, written.join('; '));
  }
}

function localName(name: string): string {
  return name.slice(name.indexOf(':') + 1);
}

function textsOf(attributes: Readonly<Record<string, unknown>>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(attributes).map(([name, value]) => [name, String(value)]));
}

/** Only the texts of the attributes `label` and `end` are surely texts. */
function typeOfAttribute(name: string): string {
  return name === 'label' || name === 'end' ? 'string' : '';
}
