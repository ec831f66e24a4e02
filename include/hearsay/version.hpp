// SPDX-License-Identifier: BSL-1.0
#pragma once

/// The version of the library (semantic versioning). CMake reads it from this file. The wire format has its
/// own version number.
#define HEARSAY_VERSION_MAJOR 0
/// The minor version.
#define HEARSAY_VERSION_MINOR 5
/// The patch version.
#define HEARSAY_VERSION_PATCH 0
