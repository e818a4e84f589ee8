/** The control actions behind `ctx hub mirror`. Only the hub's machine can call them. */

import * as z from 'zod';
import { parseWithSchema, projectSchema } from '../../core/model/protocol/schemas';
import { mirrorSettingsSchema } from '../data-dir/mirror-list';
import { releaseJobHold } from '../server/entries/job-holds';
import type { ControlAction } from '../server/http/http-routes';
import type { MirrorService } from './mirror-service';
import { toHubError } from './pass-context';
import { previewRequestSchema } from './preview';

const inProjectSchema = z.object({ project: projectSchema });

/** Creates an action that validates its parameters. It throws only `HubError`, since others would stop the hub. */
export const createAction =
  <T>(schema: z.ZodType<T>, handle: (parameters: T) => Promise<object>): ControlAction =>
  (parameters) =>
    handle(parseWithSchema(schema, parameters, 'invalid', 'Invalid request')).catch((error: unknown) => {
      throw toHubError(error);
    });

export const createMirrorActions = (service: MirrorService): Readonly<Record<string, ControlAction>> => ({
  mirror_preview: createAction(previewRequestSchema, (request) => {
    service.context.process.backoff.reset();
    return service.preview(request);
  }),
  mirror_discard: createAction(previewRequestSchema, (request) => service.discard(request).then(() => ({}))),
  mirror_add: createAction(mirrorSettingsSchema, async (settings) => ({ mirrors: await service.add(settings) })),
  mirror_allow: createAction(inProjectSchema.extend({ id: z.string(), key: z.string() }), async (held) => ({
    mirrors: await service.allow(held.project, held),
  })),
  mirror_allow_job: createAction(inProjectSchema.extend({ id: z.string() }), ({ project, id }) =>
    releaseJobHold(service.context.hub, project, id).then(() => ({})),
  ),
  mirror_stop_guides: createAction(inProjectSchema, ({ project }) =>
    service.setGuides([project], false).then(() => ({})),
  ),
  mirror_stop_images: createAction(inProjectSchema, ({ project }) =>
    service.setImages([project], false).then(() => ({})),
  ),
  mirror_archive: createAction(inProjectSchema, async ({ project }) => ({ archived: await service.archive(project) })),
  mirror_remove: createAction(inProjectSchema, async ({ project }) => ({ removed: await service.remove(project) })),
});
