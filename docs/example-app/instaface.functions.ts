import type { Functions, JobClient } from './instaface.types.ts';

const dayMs = 86_400_000;

export const borrow: Functions['borrow'] = ({ tool: id, days }, graph) => {
  const tool = graph.tool(id);
  const [last] = tool.loans.first(1);
  if (last !== undefined && last.end > graph.now) throw new Error(`${tool.name} is lent`);
  if (graph.me === null) throw new Error('this needs a person: view as one');
  const end = new Date(graph.now.getTime() + days * dayMs);
  // No rule lets people create a loan, so nobody gets around the check above.
  return graph.operator.createLoan({ tool, borrower: graph.me, start: graph.now, end });
};

/** It has the rights of its caller, so the rules of `Loan` say who can do this. */
export const giveBack: Functions['giveBack'] = ({ loan: id }, graph) => {
  const { end, tool } = graph.loan(id);
  if (end <= graph.now) throw new Error(`${tool.name} is back already`);
  return graph.updateLoan({ id, end: graph.now });
};

/** A trigger: checks every change of a loan. */
export const Loan: Functions['Loan'] = (loan, before, graph) => {
  if (loan !== null && loan.end <= loan.start) throw new Error('a loan ends after its start');
  if (loan !== null && before !== null && loan.end > before.end) throw new Error('a loan cannot be extended');
  if (loan !== null && before === null) graph.later(tellOwner, { loan: loan.id });
};

/** Sends a message through the service at MAIL_URL. If that fails, it is tried again with the same key. */
export async function tellOwner(input: { loan: string }, client: JobClient) {
  const { loan } = await client.query(
    'query ($loan: ID!) { loan(id: $loan) { tool { name owner { handle } } borrower { name } } }',
    input,
  );
  if (loan === null) return;
  const message = { to: loan.tool.owner.handle, text: `${loan.borrower.name} has borrowed ${loan.tool.name}.` };
  const url = process.env['MAIL_URL'];
  if (url === undefined) return console.log(`without MAIL_URL, nobody gets ${JSON.stringify(message)}`);
  const headers = { 'content-type': 'application/json', 'idempotency-key': client.key };
  const { ok, status } = await fetch(url, { method: 'POST', headers, body: JSON.stringify(message) });
  if (!ok) throw new Error(`the mail service has answered ${status}`);
}

/** Every night at 3:00 UTC. */
export const schedule = { forgetLoans: '0 3 * * *' };
export async function forgetLoans(_: unknown, client: Pick<JobClient, 'mutate'>) {
  const where = { end: { lt: new Date(Date.now() - 365 * dayMs).toISOString() } };
  await client.mutate('mutation ($where: LoanFilter!) { deleteLoans(input: { where: $where }) { count } }', { where });
}
