import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { HubError } from '../../../../../core/base/errors';
import {
  deleteConnection,
  readConnection,
  requireConnection,
  wasConnectedWithAnotherKey,
} from '../../../../../core/client/state/connection-file';
import { userKeyPath } from '../../../../../core/client/state/signed-file';
import { isWindows } from '../../../../../core/machine/files/platform';
import { removeTempDirs } from '../../../../support/processes';
import { makeProject } from '../../../../support/test-project';

const isAgain = (error: HubError): boolean => error.code === 'config' && error.message.includes('Register again');

describe('connection file', () => {
  after(removeTempDirs);

  it('is private, readable by the same user, and does not contain the token in plaintext', async () => {
    const { paths, env, folder, connect } = makeProject();
    assert.equal(await readConnection(paths, env), undefined);
    await connect({ token: 'secret-token', types: ['task'], peers: ['b:1'] });
    const connection = await requireConnection(paths, env);
    assert.deepEqual(
      [connection.project, connection.token, connection.types, connection.peers],
      ['alpha', 'secret-token', ['task'], ['b:1']],
    );
    const { file } = folder.connection;
    assert.ok(!fs.readFileSync(file, 'utf8').includes('secret-token'));
    if (isWindows) return;
    for (const privateFile of [file, userKeyPath(env)]) assert.equal(fs.statSync(privateFile).mode & 0o777, 0o600);
    for (const privateFile of [file, userKeyPath(env)])
      assert.equal(fs.statSync(path.dirname(privateFile)).mode & 0o777, 0o700);
  });

  it('requires registering again if it is corrupt or comes from another user or path', async () => {
    const mine = makeProject();
    const theirs = makeProject();
    await mine.connect();
    await theirs.connect();
    const { file } = mine.folder.connection;
    const own = fs.readFileSync(file);
    fs.copyFileSync(theirs.folder.connection.file, file);
    await assert.rejects(readConnection(mine.paths, mine.env), isAgain);
    for (const at of [0, 12, own.length - 3]) {
      const damaged = Buffer.from(own);
      damaged[at] = (damaged[at] ?? 0) ^ 1;
      fs.writeFileSync(file, damaged);
      await assert.rejects(readConnection(mine.paths, mine.env), isAgain);
    }
    await mine.connect();
    assert.equal((await requireConnection(mine.paths, mine.env)).project, 'alpha');
  });

  it('explains a home folder that was lost, as in a rebuilt dev container', async () => {
    const { paths, env, connect } = makeProject();
    await assert.rejects(requireConnection(paths, env), /not connected to a hub\. Connect it/);
    await connect();
    assert.equal(await wasConnectedWithAnotherKey(paths, env), false);
    fs.rmSync(path.dirname(userKeyPath(env)), { recursive: true });
    await assert.rejects(requireConnection(paths, env), /dev container is rebuilt.*mount a volume at ~\/\.ctx/);
    await connect();
    assert.equal(await wasConnectedWithAnotherKey(paths, env), false);
  });

  it('counts as not connected without the key, and a corrupt key is moved aside', async () => {
    const { paths, env, connect } = makeProject();
    await connect();
    fs.writeFileSync(userKeyPath(env), 'short');
    await assert.rejects(requireConnection(paths, env), /not connected/);
    await connect();
    assert.equal((await requireConnection(paths, env)).project, 'alpha');
    assert.equal(fs.readFileSync(`${userKeyPath(env)}.damaged`, 'utf8'), 'short');
  });

  it('is rejected if it is a symlink or a folder (needs POSIX symlinks)', async function () {
    if (isWindows) this.skip(); // On Windows, users may not create links.
    const { paths, env, folder, connect } = makeProject();
    await connect();
    const { file } = folder.connection;
    const elsewhere = path.join(path.dirname(paths.root), 'elsewhere');
    fs.renameSync(file, elsewhere);
    fs.symlinkSync(elsewhere, file);
    await assert.rejects(readConnection(paths, env), { code: 'cannot_create', message: /symbolic link/ });
    fs.unlinkSync(file);
    fs.mkdirSync(file);
    await assert.rejects(readConnection(paths, env), { code: 'cannot_create' });
  });

  it('is deleted once', async () => {
    const { paths, env, connect } = makeProject();
    await connect();
    assert.deepEqual([await deleteConnection(paths, env), await deleteConnection(paths, env)], [true, false]);
  });
});
