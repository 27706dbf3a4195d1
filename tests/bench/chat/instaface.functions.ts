interface Sent {
  readonly createdAt: Date;
  readonly parent: object | null;
  readonly channel: { readonly id: string; readonly messageCount: number };
}

interface Graph {
  readonly operator: { updateChannel(input: { id: string; activeAt: Date; messageCount: number }): unknown };
}

export const triggers = { Message: { create: true } };

/** A new message moves its channel up and is counted there, unless it is a reply. */
export function Message(message: Sent | null, before: Sent | null, { operator }: Graph): void {
  if (message === null || before !== null || message.parent !== null) return;
  const { id, messageCount } = message.channel;
  operator.updateChannel({ id, activeAt: message.createdAt, messageCount: messageCount + 1 });
}
