import { bundleFiles, bundleFolder, hashOfFiles } from '../../shared/programs/bundle-files.js';

let build: string | undefined;

/** Identifies the compiled programs. It is the same on the controller and in an image that was built from them. */
export function buildHash(): string {
  return (build ??= hashOfFiles(bundleFiles(bundleFolder())).slice(0, 16));
}

/** The name that `faultline image helper` gives the image. It is in no registry, so it is never pulled. */
export function helperImageName(): string {
  return `faultline/helper:${buildHash()}`;
}

export const GET_HELPER_IMAGE =
  'Run faultline image helper. It builds the image, and shows how to get it into a cluster and when to add ' +
  '--helper-image.';
