/** Tests recognizing and removing the CI configuration that ctx wrote. */

import assert from 'node:assert/strict';
import { isGeneratedWorkflow, removeGitLabInclude } from '../../../../../core/integrations/ci/remove-workflow';
import {
  addGitLabInclude,
  formatActionsWorkflow,
  formatGitLabInclude,
  parseCtxOrigin,
  type WorkflowOptions,
} from '../../../../../core/integrations/ci/workflow-files';

const DEFAULTS: WorkflowOptions = {
  origin: parseCtxOrigin('acme/ctx-hub', 'v1'),
  folder: '',
  name: 'ctx',
  defaultBranch: "ada's",
  sharesEntries: false,
  shareSecretName: 'CTX_SHARE',
  autoMerge: false,
  scheduleMinute: 7,
  runnerLabels: undefined,
};
const FILE = '.gitlab/ctx.yml';

describe('removing CI configuration', () => {
  it('recognizes every generated file, and no edited one', () => {
    for (const variant of [
      {},
      { sharesEntries: true, autoMerge: true, runnerLabels: ['self-hosted', 'linux'] },
      { sharesEntries: true, hubAddress: 'hub.example:9900/ca', folder: 'a b', name: 'ctx-a-b' },
      { origin: parseCtxOrigin('https://github.com/acme/ctx-hub', 'v2.0.0') },
    ]) {
      const options = { ...DEFAULTS, ...variant };
      for (const text of [
        formatActionsWorkflow('github', options, ''),
        formatActionsWorkflow('gitea', options, ''),
        formatGitLabInclude(options, '', ''),
      ]) {
        const editedTexts = [`${text}# Ours\n`, text.replace(/(with|inputs):\n( +)/, '$1:\n$2ours: 1\n$2'), '[', ''];
        assert.ok(isGeneratedWorkflow(text.replaceAll('\n', '\r\n'), options, ''), text);
        for (const editedText of editedTexts) assert.ok(!isGeneratedWorkflow(editedText, options, ''), editedText);
      }
    }
  });

  it('restores a GitLab pipeline, unless it depends on the include', () => {
    for (const pipeline of [
      '',
      'build:\n  script: make\n',
      'build:\r\n  script: make\r\n',
      'include:\n  - local: /a.yml\nbuild:\n  script: make\n',
      'include:\r\n- a.yml\r\n',
      'include: [a.yml]\n',
    ])
      assert.equal(removeGitLabInclude(addGitLabInclude(pipeline, FILE, 'ctx'), FILE, 'ctx'), pipeline);
    for (const pipeline of [`${addGitLabInclude('', FILE, 'ctx')}build:\n  script: make\n`, `include: /${FILE}\n`])
      assert.equal(removeGitLabInclude(pipeline, FILE, 'ctx'), undefined);
  });
});
