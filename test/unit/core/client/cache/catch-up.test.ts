import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { catchUp } from '../../../../../core/client/cache/catch-up';
import { removeTempDirs } from '../../../../support/processes';
import { newProject } from '../../../../support/projects';

describe('catchUp', () => {
  after(removeTempDirs);

  it('leaves no listener on its signal, because "ctx join" syncs many projects with one', async () => {
    const { dir, env } = await newProject('shop');
    const { signal } = new AbortController();
    await assert.rejects(catchUp(dir, { env, signal, log: () => undefined }), { code: 'config' });
    assert.deepEqual(getEventListeners(signal, 'abort'), []);
  });
});
