/** Behind a load balancer, a browser may take its one-time code to any node, while others do the same. */

import assert from 'node:assert/strict';
import { openSession } from '../../core/client/transport/hub-session';
import { onEachLayout, untilNodesKnowEachOther } from '../support/deployments';
import { type HubProcess, registerClient } from '../support/hub-process';
import { until } from '../support/processes';
import { requestPage } from '../support/web-ui-client';

const USERS = 6;
const CODES_PER_USER = 5;

async function requestCodes({ address }: HubProcess, token: string): Promise<readonly string[]> {
  const session = await until('the node knows the token', () => openSession({ address, token }).catch(() => undefined));
  const codes = await Promise.all(Array.from({ length: CODES_PER_USER }, () => session.requestSignInCode()));
  await session.close();
  return codes;
}

onEachLayout('sign-in codes', (getLayout) => {
  it('work exactly once on any node, when many users sign in at the same time', async () => {
    const { hubs } = getLayout();
    const [first] = hubs;
    const pickNode = (index: number): HubProcess => hubs[index % hubs.length] ?? first;
    await untilNodesKnowEachOther(first);
    const tokens: string[] = [];
    while (tokens.length < USERS) tokens.push((await registerClient(first, `project-${tokens.length}`)).token);
    const codes = (await Promise.all(tokens.map((token, index) => requestCodes(pickNode(index), token)))).flat();

    const redeem = async (code: string, index: number): Promise<number> =>
      (await requestPage(pickNode(index).address, '/v1/page/sign-in', { body: { code } })).status;
    const [usedOnSameNode = '', usedOnOtherNode = ''] = codes;
    const statuses = await Promise.all([redeem(usedOnSameNode, 0), redeem(usedOnOtherNode, 0), ...codes.map(redeem)]);
    assert.deepEqual(statuses.toSorted(), [...codes.map(() => 200), 401, 401]);
  });
});
