// SPDX-License-Identifier: BSL-1.0
#pragma once

/// Objects whose kind is known only at run time (`hearsay::dynamic`). They are read and changed as JSON.

#include <hearsay/dynamic/any_object.hpp>
#include <hearsay/dynamic/kind.hpp>
#include <hearsay/dynamic/status.hpp>
