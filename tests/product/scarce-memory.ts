import { OperationTypeNode } from 'graphql';
import { OperationExecutor } from '#server/gateway/execution/operation-executor.ts';
import { Reservation } from '#server/gateway/memory/reservation.ts';

/**
 * Lets some queries and events of the nodes in this process run out of memory once, at a random point. They must then
 * answer as the others do. Some streams of the client library are evicted too, and must go on as if they had not been.
 */
export function refuseMemoryAtRandom(): void {
  const mayFail = new WeakSet<Reservation>();
  // oxlint-disable-next-line typescript/unbound-method -- They are called with their objects.
  const [{ execute }, { tryResize }] = [OperationExecutor.prototype, Reservation.prototype];
  OperationExecutor.prototype.execute = function (request, rootValue) {
    const { memory, operation } = request;
    if (memory && operation.type !== OperationTypeNode.MUTATION && operation.asyncFields.size === 0)
      mayFail.add(memory);
    // Only the library names a commit in each request, and only it comes back.
    if (memory && typeof request.fromCommit === 'number' && Math.random() < 0.005)
      setImmediate(() => memory.mayBeEvicted && memory.evict());
    return execute.call(this, request, rootValue);
  };
  Reservation.prototype.tryResize = function (use, bytes) {
    const isRefused = use === 'answer' && Math.random() < 0.03 && mayFail.delete(this);
    return !isRefused && tryResize.call(this, use, bytes);
  };
}
