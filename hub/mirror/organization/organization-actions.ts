/** The control actions behind `ctx hub mirror` that involve organizations. Only the hub's machine can call them. */

import * as z from 'zod';
import type { ControlAction } from '../../server/http/http-routes';
import { createAction } from '../mirror-actions';
import type { MirrorService, MirrorStatus } from '../mirror-service';
import type { OrganizationService, OrganizationStatus } from './organization-service';
import { organizationRequestSchema } from './settings';

export interface MirrorList {
  readonly mirrors: readonly MirrorStatus[];
  /** Missing in a report about single mirrors. */
  readonly organizations?: readonly OrganizationStatus[];
}

const noParametersSchema = z.object({});
const planSchema = z.object({ planId: z.string() });

export function createOrganizationActions(
  organizations: OrganizationService,
  mirrors: MirrorService,
): Readonly<Record<string, ControlAction>> {
  const withOrganizations = async (statuses: readonly MirrorStatus[]): Promise<MirrorList> => ({
    mirrors: statuses,
    organizations: await organizations.list(),
  });
  return {
    mirror_list: createAction(noParametersSchema, async () => withOrganizations(await mirrors.list())),
    mirror_update: createAction(noParametersSchema, async () => {
      mirrors.context.process.backoff.reset();
      const earlierPasses = new Set(mirrors.passes.listPasses());
      await organizations.update();
      return withOrganizations(await mirrors.update(undefined, earlierPasses));
    }),
    mirror_org_preview: createAction(organizationRequestSchema, (request) => organizations.preview(request)),
    mirror_org_progress: createAction(noParametersSchema, () => Promise.resolve(organizations.progress)),
    mirror_org_discard: createAction(planSchema, ({ planId }) => organizations.discard(planId).then(() => ({}))),
    mirror_org_add: createAction(
      planSchema.extend({ declinesGuides: z.boolean().optional(), declinesImages: z.boolean().optional() }),
      async ({ planId, declinesGuides, declinesImages }) => {
        const projects = new Set(await organizations.add(planId, declinesGuides, declinesImages));
        return withOrganizations((await mirrors.list()).filter(({ project }) => projects.has(project)));
      },
    ),
    mirror_org_stop_guides: createAction(z.object({ url: z.string() }), async ({ url }) => ({
      stopped: await organizations.stopPublishing(url, 'guides'),
    })),
    mirror_org_stop_images: createAction(z.object({ url: z.string() }), async ({ url }) => ({
      stopped: await organizations.stopPublishing(url, 'images'),
    })),
    mirror_org_remove: createAction(z.object({ url: z.string() }), async ({ url }) => ({
      projects: await organizations.remove(url),
    })),
  };
}
