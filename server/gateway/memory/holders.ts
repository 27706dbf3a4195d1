/** Knows how much memory each client holds, and from whom a full node takes some. */

/** A client that holds no more than this keeps it. That is a connection with about 25 live queries. */
export const modestBytesMax = 256 * 1024;
/** Beyond this share of the budget, the clients of one IP address do not count as modest beside those of others. */
const addressShareMax = 1 / 4;
/** A client loses memory only to one that would still weigh less than half as much. So the two cannot take turns. */
const weightRatioMin = 2;

/** What is needed here of the class of this name. */
interface Reservation {
  readonly holder: Holder;
  readonly address: string;
  readonly bytes: number;
  readonly mayBeEvicted: boolean;
  bytesOf(use: 'connection'): number;
  evict(): void;
}

interface Address {
  readonly name: string;
  /** The sum of its holders. */
  bytes: number;
  holders: number;
}

/** A client that has a reservation. */
export class Holder {
  readonly client: string;
  /** Without the overdraft. */
  bytes = 0;
  /** The part of that which belongs to requests that wait for memory. */
  queuedBytes = 0;
  reservations = 0;
  /** The address of its first evictable reservation. Null: it has had none. */
  address: Address | null = null;
  evictable: Set<Reservation> | null = null;

  constructor(client: string) {
    this.client = client;
  }
}

export class Holders {
  readonly #byClient = new Map<string, Holder>();
  readonly #addresses = new Map<string, Address>();
  readonly #withAddress = new Set<Holder>();
  #totalBytes = 0;

  get totalBytes(): number {
    return this.#totalBytes;
  }

  /** Counts a reservation of this client. */
  enter(client: string): Holder {
    let holder = this.#byClient.get(client);
    if (holder === undefined) this.#byClient.set(client, (holder = new Holder(client)));
    holder.reservations += 1;
    return holder;
  }

  /** The reservation must have given back its bytes. */
  leave(reservation: Reservation): void {
    const { holder } = reservation;
    holder.evictable?.delete(reservation);
    if (--holder.reservations > 0) return;
    this.#byClient.delete(holder.client);
    if (holder.address === null) return;
    this.#withAddress.delete(holder);
    if (--holder.address.holders === 0) this.#addresses.delete(holder.address.name);
  }

  /** A negative change gives back. */
  count(holder: Holder, change: number): void {
    holder.bytes += change;
    this.#totalBytes += change;
    if (holder.address !== null) holder.address.bytes += change;
  }

  addEvictable(reservation: Reservation): void {
    const { holder, address: name } = reservation;
    (holder.evictable ??= new Set()).add(reservation);
    if (holder.address !== null) return;
    const address = (holder.address = this.#addresses.getOrInsert(name, { name, bytes: 0, holders: 0 }));
    address.bytes += holder.bytes;
    address.holders += 1;
    this.#withAddress.add(holder);
  }

  /** The largest evictable reservation of the heaviest client, if that must give way to one that asks for more bytes. */
  victimFor(
    asking: Reservation,
    { bytes, bytesMax }: { readonly bytes: number; readonly bytesMax: number },
  ): Reservation | null {
    const own = asking.holder.address ?? this.#addresses.get(asking.address);
    const beside = (own?.bytes ?? 0) - (asking.holder.address === null ? 0 : asking.holder.bytes);
    const [wanted, addressBytesMax] = [asking.holder.bytes + bytes, bytesMax * addressShareMax];
    const isModest = wanted <= modestBytesMax && wanted + beside <= addressBytesMax;
    let weightMin = weightRatioMin * (isModest ? wanted : weightOf(wanted, wanted + beside));
    let victim: Reservation | null = null;
    for (const holder of this.#withAddress) {
      const ofAddress = holder.address?.bytes ?? 0;
      const isLarge = holder.bytes > modestBytesMax || (holder.address !== own && ofAddress > addressBytesMax);
      const weight = isLarge ? weightOf(holder.bytes, ofAddress) : 0;
      const largest = weight > weightMin ? largestOf(holder) : null;
      if (largest !== null) [victim, weightMin] = [largest, weight];
    }
    return victim;
  }
}

/**
 * The geometric mean of what a client holds and what its IP address holds. A client that is alone at its address weighs
 * what it holds. Each of 16 accounts with 2 MB at one address weighs 8 MB, and each of 400 pupils with 80 kB weighs 1.6 MB.
 */
function weightOf(ofClient: number, ofAddress: number): number {
  return Math.sqrt(ofClient * ofAddress);
}

/** A connection comes last, since its streams would end with it. */
function largestOf({ evictable }: Holder): Reservation | null {
  const sizeOf = (reservation: Reservation): number => reservation.bytes - reservation.bytesOf('connection');
  let largest: Reservation | null = null;
  for (const each of evictable ?? [])
    if (each.mayBeEvicted && (largest === null || sizeOf(each) >= sizeOf(largest))) largest = each;
  return largest;
}
