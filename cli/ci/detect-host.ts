/** Finds out which host runs this job. */

import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import type { CodeHost } from './code-host';
import { createGiteaHost } from './gitea';
import { createGitHubHost } from './github';
import { createGitLabHost } from './gitlab';

export function detectCodeHost(io: Pick<ProgramIo, 'env' | 'signal'>, gitLabTokenVariable: string): CodeHost {
  const isTrue = (name: string): boolean => io.env[name] === 'true';
  // Gitea also sets GITHUB_ACTIONS, and not every runner for it sets a variable of its own.
  const hasGiteaApi = /\/api\/v1\/?$/.test(io.env['GITHUB_API_URL'] ?? '');
  if (isTrue('GITEA_ACTIONS') || isTrue('FORGEJO_ACTIONS') || (isTrue('GITHUB_ACTIONS') && hasGiteaApi))
    return createGiteaHost(io);
  if (isTrue('GITHUB_ACTIONS')) return createGitHubHost(io);
  if (isTrue('GITLAB_CI')) return createGitLabHost(io, gitLabTokenVariable);
  const advice = 'To add it to this repository, run "ctx ci setup".';
  throw new HubError('config', 'This command runs only in GitHub Actions, Gitea Actions or GitLab CI/CD.', { advice });
}
