/** The hub's sign-in code and state machine, without a server or a disk. */

import assert from 'node:assert/strict';
import { mintToken } from '../../../core/machine/mint-token';
import { formatPublicAddress } from '../../../core/model/protocol/public-address';
import type { RepositoryLink } from '../../../core/model/protocol/repository-link';
import { DEFAULT_REDIRECT_URI, type JobSignInRequest, type SignInRequest } from '../../../core/model/protocol/sign-in';
import { executeCommand } from '../../../hub/engine/log-engine';
import { Authenticator } from '../../../hub/server/common/authenticator';
import { signInJob } from '../../../hub/sign-in/job-sign-in';
import { signInPerson } from '../../../hub/sign-in/person-sign-in';
import { ProviderKeys } from '../../../hub/sign-in/provider-keys';
import { NO_CLIENTS } from '../../../hub/state/client-table';
import type { Command, CommandResult } from '../../../hub/state/commands';
import { HubState } from '../../../hub/state/hub-state';
import { CLIENT_ID, MEMORY_HUB_KEY } from './claims';
import type { TestIssuer } from './issuer';

export function createMemoryHub(issuer: TestIssuer, trust = 'h'.repeat(43)) {
  const state = new HubState({ head: { sequence: 0, digest: '0'.repeat(64) }, clients: NO_CLIENTS });
  const proposed: Command[] = [];
  const propose = (command: Command): Promise<CommandResult> => {
    proposed.push(command);
    const plan = state.plan([command], new Date().toISOString(), () => undefined);
    plan.commit();
    return Promise.resolve(plan.results[0] ?? assert.fail('no result'));
  };
  const engine = {
    hubId: 'hub',
    clients: state.directory,
    propose,
    catchUp: () => Promise.resolve(),
    addresses: () => [],
  };
  const clock = { monotonicMs: 0, offsetMs: 0, retryAfterMs: 0 };
  const publicAddress = { addresses: ['hub.example.org:9900'], trust };
  const context = {
    engine,
    audit: { note: () => undefined },
    hubKey: MEMORY_HUB_KEY,
    consumeSignIn: () => clock.retryAfterMs,
    keys: new ProviderKeys(() => clock.monotonicMs),
    getAddress: () => publicAddress,
    now: () => new Date(Date.now() + clock.offsetMs),
  };
  const sso = {
    client: { issuer: issuer.url, client_id: CLIENT_ID },
    redirectUri: DEFAULT_REDIRECT_URI,
    scopes: [],
    requiredClaims: [[{ claim: 'groups', value: 'engineering' }]],
    maxAgeMs: 7 * 86_400_000,
    isRequired: false,
  };
  const auth = new Authenticator(state.directory, () => undefined, mintToken('ctl'));
  const now = () => new Date().toISOString();
  return {
    state,
    engine,
    proposed,
    clock,
    auth,
    sso,
    address: formatPublicAddress(publicAddress),
    identify: (token: string) => auth.authenticate(`Bearer ${token}`),
    link: (project: string, link: RepositoryLink) =>
      executeCommand(
        engine,
        { kind: 'link', id: mintToken('cli').id, project, link: { ...link, issuer: issuer.url }, at: now() },
        'applied',
      ),
    remove: (name: string, machine?: string) =>
      executeCommand(engine, { kind: 'remove', name, machine, at: now() }, 'person'),
    signInJob: (request: JobSignInRequest) => signInJob(context, request, { from: 'here' }),
    signInPerson: (request: SignInRequest, token?: string) =>
      signInPerson(context, sso, request, {
        sender: { from: 'here' },
        findMachineId: () => {
          const identity = auth.authenticateEvenIfExpired(`Bearer ${token}`);
          return identity?.kind === 'machine' ? identity.id : undefined;
        },
      }),
  };
}

export type MemoryHub = ReturnType<typeof createMemoryHub>;
