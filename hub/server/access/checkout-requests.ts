/** Answers which projects a checkout may belong to, and whether a job may share it. */

import { HubError } from '../../../core/base/errors';
import { ENTRY_TYPES } from '../../../core/model/entry/entry';
import { canRead } from '../../../core/model/protocol/read-access';
import type { RepositoryIdentity } from '../../../core/model/protocol/repository-identity';
import type { Request } from '../../../core/model/protocol/requests';
import { executeCommand } from '../../engine/log-engine';
import type { Identity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';
import { judgeJobCheckout, listMatchingProjects } from './project-names';

type Context = Pick<HubContext, 'engine' | 'auth'>;

/** Lists only the projects that the caller may read, which include those that the caller has started. */
export async function findProjects({ engine, auth }: Context, checkout: RepositoryIdentity, caller: Identity) {
  await engine.catchUp();
  const records = engine.clients.list();
  const filter = auth.getReadFilter(caller);
  const ownRecords = records.filter(
    ({ person, revoked_at, is_guest }) => person === caller.person && revoked_at === undefined && is_guest !== true,
  );
  const isReadable = (origin: string): boolean =>
    ENTRY_TYPES.some((type) => canRead(filter, { type, origin })) ||
    ownRecords.some(({ project }) => project === origin);
  return listMatchingProjects(records, checkout).filter(({ name }) => isReadable(name));
}

/** Checks a job's checkout, and remembers it, so that a token follows its repository through a move and a rewrite. */
export async function acceptCheckout(
  { engine }: Context,
  request: Extract<Request, { kind: 'checkout_check' }>,
  caller: Identity,
): Promise<boolean> {
  if (caller.kind !== 'client') throw new HubError('forbidden', 'Only a job has a checkout to check.');
  await engine.catchUp();
  // A linked job has no record of its own.
  const token = engine.clients.findActive(caller.id);
  const verdict = judgeJobCheckout(engine.clients.list(), {
    identity: request.checkout,
    project: caller.project,
    isNamed: request.is_named === true,
    isNewCredential: token === undefined || token.is_unused === true,
  });
  if (verdict !== 'known' || token === undefined || request.dry_run === true) return verdict !== 'foreign';

  const { repository = token.repository, remote = token.remote } = request.checkout;
  if (token.is_unused === true || repository !== token.repository || remote !== token.remote) {
    const command = { kind: 'checkout', clientId: token.id, token_digest: caller.digest, repository, remote } as const;
    await executeCommand(engine, command, 'applied');
  }
  return true;
}
