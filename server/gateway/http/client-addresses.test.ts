/** Goal: behind trusted proxies, each client is identified by its real address and cannot claim another one. */
import { expect, test } from 'vitest';
import { gatewayConfig, serveGateway } from '../testing/served-gateway.ts';
import { ClientAddresses } from './client-addresses.ts';

const addresses = new ClientAddresses(['10.0.0.0/8', '192.168.1.1', 'fd00::/8']);

function from(remoteAddress: string | undefined, forwarded?: string | string[], of = addresses): string | undefined {
  const headers = forwarded === undefined ? {} : { 'x-forwarded-for': forwarded };
  return of.of({ headers, socket: { remoteAddress } });
}

test.each([
  ['203.0.113.7', '198.51.100.1', '203.0.113.7', 'a stranger is not believed'],
  ['10.1.2.3', '198.51.100.1', '198.51.100.1', 'a proxy is'],
  ['::ffff:10.1.2.3', '198.51.100.1', '198.51.100.1', 'also where it is received over IPv6'],
  ['fd00::1', '2001:db8::5', '2001:db8::5', 'a network of IPv6'],
  [
    '192.168.1.1',
    '203.0.113.7, 198.51.100.1',
    '198.51.100.1',
    'what a client wrote itself stands before what a proxy added',
  ],
  ['10.1.2.3', '203.0.113.7, 192.168.1.1,10.9.9.9', '203.0.113.7', 'proxies in a row'],
  ['10.1.2.3', ['203.0.113.7', '10.9.9.9'], '203.0.113.7', 'header by header'],
  ['10.1.2.3', '10.8.8.8', '10.8.8.8', 'a proxy that asks by itself'],
  ['10.1.2.3', '203.0.113.7:61234', '203.0.113.7', 'a port is left out'],
  ['10.1.2.3', '[2001:db8::5]:61234', '2001:db8::5', 'also behind an address of IPv6'],
  ['10.1.2.3', '203.0.113.7, unknown', '10.1.2.3', 'nothing before what is no address'],
  ['10.1.2.3', '', '10.1.2.3', 'a proxy that says nothing'],
  ['10.1.2.3', undefined, '10.1.2.3', 'no header'],
  [undefined, '203.0.113.7', undefined, 'a connection that is gone'],
])('received from %s for %s: %s (%s)', (remote, forwarded, expected, _why) => {
  expect(from(remote, forwarded)).toBe(expected);
});

test('without proxies nobody is believed', () => {
  expect(from('10.1.2.3', '203.0.113.7', new ClientAddresses([]))).toBe('10.1.2.3');
});

test('clients behind a proxy have a rate each', async () => {
  const limits = { ...gatewayConfig.limits, operationsPerSecondMax: 0.001 };
  const gateway = await serveGateway({ trustedNetwork: true, trustedProxies: ['127.0.0.1'], limits });
  try {
    const statusFor = async (forwarded: string): Promise<number> =>
      (await gateway.post('{ __typename }', {}, { 'x-forwarded-for': forwarded })).status;
    // The limit allows one operation per client.
    expect([await statusFor('203.0.113.7'), await statusFor('203.0.113.7')]).toEqual([200, 429]);
    expect(await statusFor('203.0.113.8')).toBe(200);
  } finally {
    await gateway.close();
  }
});
